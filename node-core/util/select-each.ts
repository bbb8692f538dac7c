/** Looks up many keyed hashes with one statement. */
import type { Reader, Value } from '../ports/storage.ts'

const NAMES_PER_STATEMENT = 1024
const NO_NAME = new Uint8Array()
const lists = new Map<number, string>()

/** Lists are padded to a power of two, so that few statements are prepared. */
function listOf(size: number): string {
  const list = lists.get(size) ?? `(VALUES ${Array.from({ length: size }, (_, n) => `(${n}, ?)`).join(', ')})`
  lists.set(size, list)
  return list
}

/**
 * Returns the rows of each name. `sql` gets a table with a position in `column1` and a name in `column2`. It selects the
 * position as `n`, and starts from that table with CROSS JOIN, which keeps SQLite from scanning the account instead.
 */
export async function selectEach<Row>(
  reader: Reader,
  names: readonly Uint8Array[],
  sql: (list: string) => string,
  parameters: readonly Value[],
): Promise<Row[][]> {
  const found = names.map((): Row[] => [])
  for (let start = 0; start < names.length; start += NAMES_PER_STATEMENT) {
    const some = names.slice(start, start + NAMES_PER_STATEMENT)
    while (some.length & (some.length - 1)) some.push(NO_NAME)
    for (const row of await reader.all<Row & { n: number }>(sql(listOf(some.length)), [...some, ...parameters]))
      found[start + row.n]?.push(row)
  }
  return found
}
