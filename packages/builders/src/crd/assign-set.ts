/** Adds only the members that are set, which is what `exactOptionalPropertyTypes` asks for. */
export function assignSet<T extends object>(target: T, source: { readonly [K in keyof T]?: T[K] | undefined }): T {
  for (const [key, value] of Object.entries(source)) {
    if (value !== undefined) Object.assign(target, { [key]: value });
  }
  return target;
}
