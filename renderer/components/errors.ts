/** Puts errors into words, and knows which of them a screen shows. */
import { createContext, useLayoutEffect } from 'react'
import type { z } from 'zod'
import { catalogue, type ErrorCode, isVivimError } from '../../node-core/contract/errors.ts'
import type { Text } from '../app/language/language.tsx'
import type { MessageId } from '../messages/shape.ts'
import { reasons } from './reasons.ts'

/** One code has different causes, and different next steps, depending on what the user was working on. */
const bySubject = {
  person: {
    'not-found': 'places.error.person.not-found',
    'bad-request': 'places.error.person.bad-request',
    'forbidden': 'places.error.person.forbidden',
  },
  post: { 'not-found': 'places.error.post.not-found', 'forbidden': 'places.error.post.forbidden' },
  circle: {
    'not-found': 'places.error.circle.not-found',
    'forbidden': 'places.error.circle.forbidden',
    'already-there': 'places.error.circle.already-there',
  },
  share: {
    'not-found': 'places.error.share.not-found',
    'bad-request': 'places.error.share.bad-request',
    'forbidden': 'places.error.share.forbidden',
  },
  invite: { 'invite-used': 'friends.refused.used', 'invite-expired': 'friends.refused.expired' },
  picture: { 'unsupported-media-type': 'places.error.picture', 'too-large': 'places.error.picture' },
} as const satisfies Record<string, Partial<Record<ErrorCode, MessageId>>>
export type Subject = keyof typeof bySubject

/** Tells the error notices inside it what they are about. */
export const ErrorSubject = createContext<Subject | undefined>(undefined)

/** A refusal by the window itself. Its message is already in the user's language. */
export class InputError extends Error {}

function findingText(issue: z.core.$ZodIssue | undefined, text: Text): string | undefined {
  if (issue?.code === 'too_big')
    return text(issue.origin === 'string' ? 'form.too-long' : 'form.too-many', { limit: Number(issue.maximum) })
  if (issue?.code !== 'too_small') return undefined
  return issue.origin === 'string' && issue.minimum === 1
    ? text('form.blank')
    : text('form.too-few', { limit: Number(issue.minimum) })
}

/** An error in the user's language, and the node's English `detail` if that says more. */
export function explain(error: unknown, text: Text, subject?: Subject): { words: string; detail?: string | undefined } {
  if (error instanceof InputError) return { words: error.message }
  if (!isVivimError(error)) return { words: text('error.internal') }
  const { code, detail = '' } = error
  if (detail === catalogue['review-needed'].title) return { words: text('error.review-needed') }
  // A session that lacks a scope is refused for that reason, whatever the subject.
  if (detail.endsWith('” scope.')) return { words: text(`error.${code}`), detail }
  const reason = Object.hasOwn(reasons, detail) && reasons[detail]
  if (reason) return { words: text(reason) }
  const finding = code === 'bad-request' && findingText((error.cause as Partial<z.ZodError> | undefined)?.issues?.[0], text)
  if (finding) return { words: finding }
  const specific: Partial<Record<ErrorCode, MessageId>> = subject ? bySubject[subject] : {}
  // These codes have many causes, so their general advice would mislead.
  const isVague = detail !== '' && (code === 'bad-request' || code === 'forbidden')
  if (isVague && !specific[code] && document.documentElement.lang === 'en') return { words: detail }
  const general: MessageId = isVague && code === 'forbidden' ? 'reason.refused' : `error.${code}`
  // `unavailable` has no useful detail.
  return { words: text(specific[code] ?? general), detail: code === 'unavailable' ? undefined : error.detail }
}

export const errorText = (error: unknown, text: Text, subject?: Subject): string => explain(error, text, subject).words

const shown = new Set<{ error: unknown }>()

/** Whether a component shows this error now. One that none shows becomes a toast. */
export const isShown = (error: unknown): boolean => [...shown].some((one) => one.error === error)

/** Declares that this component shows `error` in its own way. `ErrorNotice` does so itself. */
export function useShownError(error: unknown): void {
  useLayoutEffect(() => {
    if (!error) return
    const entry = { error }
    shown.add(entry)
    return () => void shown.delete(entry)
  }, [error])
}
