/** Groups session capabilities into three access levels. */
import type { Capability } from '../../../../node-core/contract/method.ts'

export const rights = {
  /** View, search and export. */
  read: ['read'],
  /** Also import, annotate, tag and delete. */
  write: ['read', 'write'],
  /** Also grant access. */
  all: ['read', 'write', 'share', 'admin'],
} as const satisfies Record<string, readonly Capability[]>
export type Right = keyof typeof rights

const steps: readonly Right[] = ['read', 'write', 'all']

/** The lowest level that covers `own`, so access is never understated. */
export const accessLevelOf = (own: readonly Capability[]): Right =>
  steps.find((step) => own.every((one) => rights[step].some((right) => right === one))) ?? 'all'

/** The levels that a session with `own` may grant. */
export const grantableLevels = (own: readonly Capability[]): Right[] =>
  steps.filter((step) => rights[step].every((one) => own.includes(one)))
