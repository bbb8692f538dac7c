/** Keeps hidden what a share hides, although today's rules, or the conversation as it is now, would show it. */
import { MAX_PHRASES, type ShareSource } from '../../../contract/api/social/shares.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { PostContent } from '../../../contract/social/post.ts'
import { compareUnits, revealedBy, revealedIn } from './compare-units.ts'

export interface Version {
  content: PostContent
  /** One for each of `content.attachments`. */
  files: readonly Uint8Array[]
}

/** The texts that `before` hides and `after` shows. With `hasSameUnits`, both were made from the same selection. */
export function revealedBetween(before: Version, after: Version, hasSameUnits = false): string[] {
  const textOf = (bytes: Uint8Array | undefined): string => new TextDecoder().decode(bytes)
  const inFiles = before.content.attachments.flatMap((file, at) => {
    const now = after.content.attachments[at]
    const inBody = file.kind === 'file' ? revealedIn(textOf(before.files[at]), textOf(after.files[at])) : []
    return [...inBody, ...revealedIn(file.name, now?.name), ...revealedIn(file.alt, now?.alt)]
  })
  return [
    ...(hasSameUnits && before.content.units.length === after.content.units.length
      ? before.content.units.flatMap(({ text }, at) => revealedIn(text, after.content.units[at]?.text))
      : revealedBy(compareUnits(before.content.units, after.content.units))),
    ...(['title', 'comment', 'warning'] as const).flatMap((key) => revealedIn(before.content[key], after.content[key])),
    ...inFiles,
  ]
}

/** The phrases that the share hides, with `revealed` added. Error: `too-large`. */
export function withRevealed({ redact = [] }: ShareSource, revealed: readonly string[]): string[] {
  const phrases = [...new Set([...redact, ...revealed])]
  if (phrases.length <= MAX_PHRASES) return phrases
  throw new VivimError('too-large', 'This update would show text that the share hides. Share the conversation again.')
}
