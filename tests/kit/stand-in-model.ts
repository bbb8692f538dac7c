/** A stand-in for the search model, which knows a few subjects in two languages. */
import { hash } from 'node:crypto'
import type { VivimError } from '../../node-core/contract/errors.ts'

const subjects = [
  /\b(?:car|coche|vehicle)\b/i,
  /\b(?:bread|pan|loaf)\b/i,
  /\b(?:tax|impuestos|levy)\b/i,
  /\b(?:bees|abejas|hive)\b/i,
]
const WIDTH = 384

/** Like the real one, it gives unrelated texts a cosine of about 0.72, and texts on one subject 0.95. */
function vectorOf(text: string): Int8Array {
  const signs = (seed: string) => hash('shake256', seed, { outputEncoding: 'buffer', outputLength: WIDTH })
  const [subject, own] = [signs(String(subjects.find((words) => words.test(text)) ?? text)), signs(`own ${text}`)]
  return Int8Array.from({ length: WIDTH }, (_, at) => 60 + ((subject[at] ?? 0) % 2 ? 34 : -34) + ((own[at] ?? 0) % 2 ? 16 : -16))
}

export function standInModel() {
  const model = {
    installed: true,
    /** Every text that it was given. */
    texts: [] as string[],
    failure: undefined as VivimError | undefined,
    /** Runs before each answer. */
    before: async (_text: string): Promise<unknown> => undefined,
    isInstalled: async () => model.installed,
    async run(text: string): Promise<Int8Array> {
      model.texts.push(text)
      await model.before(text)
      if (model.failure) throw model.failure
      return vectorOf(text)
    },
  }
  return model
}
