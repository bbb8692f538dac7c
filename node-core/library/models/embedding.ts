/** Runs the search model, which gives a text a vector. Texts with the same meaning get vectors that point the same way. */
import { openSync, readSync } from 'node:fs'
import { join } from 'node:path'
import { createEncoder } from './byte-pairs.ts'
import { isIntact, modelFiles, readChecked, wrongFile } from './files.ts'
import { quantize } from './layers.ts'
import { openGraph } from './runtime.ts'

/** With the two tokens around it, a text has at most 64. */
const MAX_TOKENS = 62
const MAX_CHARACTERS = 600
const [FIRST_TOKEN, LAST_TOKEN] = [179_934, 179_938]
const WIDTH = 384

/** The table of tokens stays open, and on disk, for the life of the process. Error: `model-damaged`. */
export async function loadSearchModel(folder: string): Promise<(text: string) => Promise<Int8Array>> {
  const { graph, table, vocabulary } = modelFiles.search.installed
  const [isWhole, run] = await Promise.all([isIntact(folder, table), readChecked(folder, graph).then(openGraph)])
  if (!isWhole) throw wrongFile(table)
  const file = openSync(join(folder, table.name), 'r')
  const encode = createEncoder((await readChecked(folder, vocabulary)).toString())
  return async (text) => {
    const ids = [FIRST_TOKEN, ...encode(text.slice(0, MAX_CHARACTERS)).take(MAX_TOKENS), LAST_TOKEN]
    const rows = new Int8Array(ids.length * WIDTH)
    for (const [at, id] of ids.entries()) if (readSync(file, rows, at * WIDTH, WIDTH, id * WIDTH) < WIDTH) throw wrongFile(table)
    const values = await run({ rows: Float32Array.from(rows), positions: Int32Array.from(ids.keys()) })
    return quantize({ values, shape: [1, WIDTH] }, 127, false).integers
  }
}
