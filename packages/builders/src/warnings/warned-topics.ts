/** Names each object that has a mistake, but does not flood a log if thousands have it. */
const maxInstancesPerTopic = 10;

/** What has been warned of. A topic is one mistake, and an instance is one object or place that has it. */
export class WarnedTopics {
  readonly #instances = new Map<string, Set<string>>();

  /** Records the instance, and returns whether it gets a warning. */
  add(topic: string, instance: string): boolean {
    const instances = this.#instances.get(topic) ?? new Set();
    if (instances.has(instance) || instances.size >= maxInstancesPerTopic) return false;
    this.#instances.set(topic, instances.add(instance));
    return true;
  }
}
