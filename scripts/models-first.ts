/** The order of test files. Vitest starts the largest files first, so a model's short file, which runs for minutes, would run alone at the end. */
import { BaseSequencer, type TestSpecification } from 'vitest/node';

const isModel = ({ moduleId }: TestSpecification): boolean => moduleId.includes('/e2e/models/');

export class ModelsFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const byProject = Map.groupBy(await super.sort(files), ({ project }) => project.name);
    return [...byProject.values()].flatMap((own) => [...own.filter(isModel), ...own.filter((file) => !isModel(file))]);
  }
}
