/** Finds the content that two versions of a share have in common. Pure. */
import { hash } from 'node:crypto'
import { diffArrays } from 'diff'
import { headingTextOf, isPartHeading } from '../../../contract/social/parts.ts'
import type { PostContent, PostUnit } from '../../../contract/social/post.ts'
import { STAND_IN } from './compare-units.ts'

export interface Contents {
  content: PostContent
  files: readonly Uint8Array[]
}

/** Identifies a file by its bytes. */
const fileIds = ({ files }: Contents): string[] => files.map((bytes) => hash('sha256', bytes))
/** Text without its stand-ins, for comparing. Their numbers differ between versions that leave out different units. */
const plain = (text = ''): string => text.split(STAND_IN).join('\0')

/** `own` without the title, units and files that `other` lacks. Both must hide the same words. */
export function commonContents(own: Contents, other: Contents): Contents {
  const [ownFiles, otherFiles] = [fileIds(own), fileIds(other)]
  const keysOf = ({ content }: Contents, files: readonly string[]): string[] =>
    content.units.map((unit) => {
      const { role, kind, text, code, attachment = -1 } = unit
      // A heading's number depends on the parts before it.
      return [role, kind, plain(isPartHeading(unit) ? headingTextOf(unit) : text), plain(code), files[attachment]].join('\n')
    })
  const shared: PostUnit[] = []
  let at = 0
  /** The first unit of the current message. If it is left out, the next unit that is kept begins the message. */
  let opening: PostUnit | undefined
  for (const { added, removed, count } of diffArrays(keysOf(own, ownFiles), keysOf(other, otherFiles))) {
    if (added) continue
    for (const unit of own.content.units.slice(at, at + count)) {
      if (unit.first) opening = unit
      if (removed) continue
      shared.push(opening ? { ...unit, first: true, model: opening.model } : unit)
      opening = undefined
    }
    at += count
  }
  const isUnused = (index: number): boolean =>
    own.content.units.some((unit) => unit.attachment === index) && !shared.some((unit) => unit.attachment === index)
  const kept = ownFiles.flatMap((id, index) => (otherFiles.includes(id) && !isUnused(index) ? index : []))
  return {
    content: {
      ...own.content,
      // A title that only one version has may repeat what the other has taken out.
      title: plain(own.content.title) === plain(other.content.title) ? own.content.title : undefined,
      units: shared.map((unit) =>
        unit.attachment === undefined ? unit : { ...unit, attachment: kept.indexOf(unit.attachment) },
      ),
      attachments: own.content.attachments.filter((_, index) => kept.includes(index)),
    },
    files: own.files.filter((_, index) => kept.includes(index)),
  }
}
