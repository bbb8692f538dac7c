/** The search for the branches in which two hash trees differ. Each level takes a round trip. Pure. */
import { VivimError } from '../../contract/errors.ts'
import { DEPTH, type Tree } from '../reconcile/index.ts'

export const NODES_PER_REQUEST = 256
const DIGITS = [...'0123456789abcdef']
/** A branch with no more items than this is listed instead of split. */
const LISTED_ITEMS = 8

const childrenOf = (tree: Tree, prefix: string, firstEpoch: number): number[] =>
  DIGITS.map((digit) => tree.branch(prefix + digit, firstEpoch).sum)

/** A bit for each child of `prefix` that has items here and differs from `theirs`. Error: `summary-invalid`. */
export function compareBranch(tree: Tree, prefix: string, firstEpoch: number, theirs: readonly number[]): number {
  if (theirs.length !== DIGITS.length) throw new VivimError('summary-invalid')
  return childrenOf(tree, prefix, firstEpoch).reduce(
    (bits, sum, index) => bits | (Number(sum !== 0 && sum !== theirs[index]) << index),
    0,
  )
}

/** The small branches in which the other tree may have something that `tree` lacks. `ask` runs `compareBranch` over there. */
export async function differingBranches(
  tree: Tree,
  firstEpoch: number,
  ask: (nodes: { prefix: string; children: number[] }[]) => Promise<readonly number[]>,
): Promise<string[]> {
  const found: string[] = []
  const open: string[] = []
  const visit = (prefix: string): number =>
    (prefix.length < DEPTH && tree.branch(prefix, firstEpoch).count > LISTED_ITEMS ? open : found).push(prefix)
  visit('')
  while (open.length > 0) {
    const prefixes = open.splice(0, NODES_PER_REQUEST)
    const answers = await ask(prefixes.map((prefix) => ({ prefix, children: childrenOf(tree, prefix, firstEpoch) })))
    if (answers.length !== prefixes.length) throw new VivimError('summary-invalid')
    for (const [at, bits] of answers.entries())
      for (const [index, digit] of DIGITS.entries()) if (bits & (1 << index)) visit(prefixes[at] + digit)
  }
  return found
}
