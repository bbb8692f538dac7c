import type { MessageId } from '../../../node-core/contract/ids.ts'
import { requiredContext } from '../../app/required-context.ts'
import type { Note, Target } from '../../queries/library/notes.ts'
import type { Unit } from '../../queries/library/units.ts'
import type { Fold } from './transcript/rows.ts'

export interface RowActions {
  toggleFold(fold: Fold): void
  /** Toggles a unit's selection. `range` extends from the last selected unit. */
  choose(index: number, range: boolean): void
  /** Toggles selection of the message starting at `index`. */
  chooseMessage(index: number): void
  focused(index: number): void
  switchTo(index: number, message: MessageId): void
  write(target: Target, note?: Note): void
  /** Starts or resumes editing a unit. */
  edit(unit: Unit): void
  /** Takes out a unit that cannot be edited. A tool's result goes with its call. */
  takeOut(unit: Unit): void
  tag(target: Target): void
  untag(target: Target, tag: string): void
  /** `returns`: whether to refocus the unit. Defaults to true. */
  closeEditor(returns?: boolean): void
  copyMessage(index: number): void
  /** Copies the answer that ends at `index`. */
  copyAnswer(index: number): void
  /** Stars its last message, which holds an agent's conclusion. */
  starAnswer(index: number): void
  copyLink(unit: string): void
  again(): void
}

export const [RowActionsProvider, useRowActions] = requiredContext<RowActions>('row actions')

/** The open editor and its target. */
export type Editor =
  | { readonly kind: 'note'; readonly target: Target; readonly note?: Note }
  | { readonly kind: 'edit'; readonly target: Target; readonly note: Note }
  | { readonly kind: 'tag'; readonly target: Target }
