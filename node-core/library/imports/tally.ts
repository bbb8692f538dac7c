/** Collects the counts and findings of an import's report. */
import type { ImportFinding } from '../../contract/api/library/imports.ts'
import type { ImportFault } from '../../contract/library/import-reasons.ts'
import type { UnknownShape } from '../../contract/library/not-understood.ts'
import type { IntakeCounts } from '../../ports/intake.ts'
import { findingOf } from './findings.ts'
import { mergeShapes } from './formats/shared/unknown.ts'
import { addCounts, type ConversationCounts } from './rules.ts'

export type Finding = ImportFault & { type: 'warning' | 'unreadable' }
export type Tally = ReturnType<typeof createTally>

const LISTED = { warning: 100, unreadable: 1000 }

export function createTally() {
  const listed: Record<Finding['type'], ImportFinding[]> = { warning: [], unreadable: [] }
  const shapes = new Map<string, UnknownShape[]>()
  let sum: ConversationCounts = { messages: 0, branches: 0, hidden: 0, unknownTypes: 0, attachments: { stored: 0, missing: 0 } }
  let conversations = 0
  let unreadableTotal = 0
  const ofDeleted: { deleted?: number; restored?: number } = {}
  return {
    note({ type, ref, reason }: Finding): void {
      if (type === 'unreadable') unreadableTotal++
      if (listed[type].length < LISTED[type]) listed[type].push(findingOf({ ref, reason }))
    },
    addShapes(source: string, more: readonly UnknownShape[]): void {
      if (more.length > 0) shapes.set(source, mergeShapes([...(shapes.get(source) ?? []), ...more]))
    },
    count(counts: ConversationCounts): void {
      sum = addCounts(sum, counts)
      conversations++
    },
    /** A conversation that the user had deleted was left out, or has returned. */
    countDeleted(outcome: keyof typeof ofDeleted): void {
      ofDeleted[outcome] = (ofDeleted[outcome] ?? 0) + 1
    },
    progress: () => ({ conversations, messages: sum.messages }),
    report({ conversations: outcomes, added, documents }: IntakeCounts) {
      const { messages: total, attachments, ...kinds } = sum
      return {
        conversations: { ...outcomes, ...ofDeleted, unreadable: listed.unreadable, unreadableTotal },
        messages: { total, ...kinds, added, alreadyHad: Math.max(0, total - added) },
        attachments,
        documents,
        warnings: listed.warning,
        ...(shapes.size > 0 && { notUnderstood: [...shapes].flatMap(([source, own]) => own.map((one) => ({ source, ...one }))) }),
      }
    },
  }
}
