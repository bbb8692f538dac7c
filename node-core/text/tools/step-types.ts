/** What an agent did with a tool. Steps are stored with messages, so fields may be added but never change meaning. */
import type { FileChange } from './changes.ts'

export interface PlanItem {
  readonly text: string
  readonly state: 'open' | 'active' | 'done' | 'cancelled'
}

/** `unknown`: it was started, and the program did not record how it ended. */
export const stepStates = ['done', 'failed', 'unknown', 'not-run'] as const

export interface Ending {
  readonly state: (typeof stepStates)[number]
  readonly exit?: number | undefined
  /** Without what the program writes around it. */
  readonly output: string
}

type Action =
  | { readonly kind: 'edit'; readonly changes: readonly FileChange[] }
  /** `folder` is absent if the command ran in the session's current one. */
  | { readonly kind: 'shell'; readonly command: string; readonly folder?: string | undefined }
  | { readonly kind: 'read'; readonly paths: readonly string[] }
  | { readonly kind: 'plan'; readonly items: readonly PlanItem[]; readonly note?: string | undefined }
  | { readonly kind: 'agent'; readonly task?: string | undefined; readonly prompt: string }
  /** A commit that the program made itself. */
  | { readonly kind: 'commit'; readonly hash: string; readonly subject: string }
  /** A closing answer that is given through a tool. */
  | { readonly kind: 'report'; readonly text: string }
  /** `other` is an unknown step. */
  | { readonly kind: 'search' | 'question' | 'other' }

/** What it leaves out of its ending is as the call's result says. */
export type Step = Action & Partial<Ending>
