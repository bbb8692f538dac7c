/** Decides whether the members' answers confirm a member list that is in doubt. Pure. */
import type { Did } from '../../contract/ids.ts'
import type { Group, ListAnswer } from './types.ts'

const ENOUGH_MEMBERS = 3

/**
 * An answer is `unsure` if its sender may have missed the same removal: during their own hold or, if their list stayed unconfirmed,
 * for 30 days after their last gap or restore. It is `newer` if it reports a change that this node lacks.
 * `likely` is enough once nobody has contradicted it for two days.
 */
export function judgeList(
  { owner, others, removers }: Pick<Group, 'owner' | 'others' | 'removers'>,
  answers: Readonly<Partial<Record<Did, ListAnswer>>>,
  isRestoredOwner: boolean,
): 'confirmed' | 'likely' | 'unknown' {
  const sure = others.filter((who) => answers[who] === 'sure')
  const silent = others.filter((who) => answers[who] !== 'sure' && answers[who] !== 'unsure')
  if (silent.length === 0) return 'confirmed'
  if (isRestoredOwner) {
    // It signs its list again, which would make a lost removal permanent. So one member is not enough.
    const agreeing = others.length - silent.length
    if (agreeing <= silent.length && agreeing < ENOUGH_MEMBERS) return 'unknown'
  } else {
    // Each of the removers knows of their own removals, however long they were away.
    if (sure.includes(owner) || !removers.some((who) => silent.includes(who))) return 'confirmed'
    if (sure.length === 0) return 'unknown'
  }
  if (silent.some((who) => answers[who] === 'newer')) return 'unknown'
  return sure.length > 1 || silent.every((who) => who === owner) ? 'confirmed' : 'likely'
}
