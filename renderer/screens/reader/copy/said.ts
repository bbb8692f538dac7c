/** Reads what was said on a path, without tool steps, reasoning, and folded or hidden messages. */
import { conversations } from '../../../../node-core/contract/api/library/conversations.ts'
import { VivimError } from '../../../../node-core/contract/errors.ts'
import type { Call } from '../../../client.ts'
import type { Unit, UnitPath } from '../../../queries/library/units.ts'
import type { SelectedUnit } from '../markdown-text.ts'
import { isAnswer, isSaid } from '../transcript/answers.ts'

export interface SaidUnit extends SelectedUnit {
  /** The message's first unit, which names the speaker. */
  readonly head: Unit
}

/** More characters than this would stall the program that they are pasted into. */
const MAX_COPIED = 2_000_000
const PAGE = 200

/** Reads the indexes in [from, to). The pages are not cached, because a session can be huge. Error: `too-large`. */
export async function readSaid(call: Call, path: UnitPath, from: number, to = Number.POSITIVE_INFINITY): Promise<SaidUnit[]> {
  const said: SaidUnit[] = []
  let head: Unit | undefined
  let characters = 0
  for (let at = from; ; at += PAGE) {
    const { items, total } = await call(conversations['conversations.units'], { ...path, at, limit: Math.min(PAGE, to - at) })
    for (const [n, unit] of items.entries()) {
      if (unit.first || !head) head = unit
      if (!isSaid(unit, head)) continue
      characters += unit.text.length
      if (characters > MAX_COPIED) throw new VivimError('too-large')
      said.push({ unit, head, index: at + n })
    }
    if (at + PAGE >= Math.min(total, to)) return said
  }
}

/** The index of the last prompt before `index`, or 0. */
async function promptBefore(call: Call, path: UnitPath, index: number): Promise<number> {
  for (let to = index; to > 0; to -= PAGE) {
    const at = Math.max(0, to - PAGE)
    const { items } = await call(conversations['conversations.units'], { ...path, at, limit: to - at })
    const found = items.findLastIndex((unit) => unit.first && !isAnswer(unit) && isSaid(unit, unit))
    if (found !== -1) return at + found
  }
  return 0
}

/** Reads the answer that ends at the index `last`. Error: `too-large`. */
export async function readAnswer(call: Call, path: UnitPath, last: number): Promise<SaidUnit[]> {
  const said = await readSaid(call, path, await promptBefore(call, path, last), last + 1)
  return said.slice(said.findLastIndex(({ unit }) => !isAnswer(unit)) + 1)
}
