/** Adds up what two versions of a share hide and leave out. Pure. */
import { hash } from 'node:crypto'
import { diffArrays } from 'diff'
import type { ShareSource } from '../../contract/api/social/shares.ts'
import type { PostContent, PostUnit } from '../../contract/social/post.ts'
import type { Unapplied } from './store.ts'
import { STAND_IN } from './updates/compare.ts'

export interface Contents {
  content: PostContent
  files: readonly Uint8Array[]
}

type List<T> = readonly T[] | undefined
const distinct = <T>(items: readonly T[]): T[] => [...new Map(items.map((item) => [JSON.stringify(item), item])).values()]
const united = <T>(a: List<T>, b: List<T>): T[] | undefined => (a || b) && distinct([...(a ?? []), ...(b ?? [])])
function common<T>(a: List<T>, b: List<T>): T[] | undefined {
  const others = new Set(b?.map((item) => JSON.stringify(item)))
  return a?.filter((item) => others.has(JSON.stringify(item)))
}

/** Combines both versions' choices, so that later edits and updates reveal nothing that either version hid. */
export function unitedSource(own: ShareSource, { source: other, texts, selects }: Unapplied): ShareSource {
  const sameItems = common(own.items, other.items)
  const selection: ShareSource = {
    // If they have no item in common, one names a conversation and the other some of its messages.
    items: sameItems?.length ? sameItems : own.items?.some((item) => item.includes('-')) ? own.items : other.items,
    omit: united(own.omit, other.omit),
    include: common(own.include, other.include),
    toolOutput: other.toolOutput === false ? false : own.toolOutput,
    attachments: other.attachments === false ? false : own.attachments,
    unchecked: own.unchecked && other.unchecked ? common(own.unchecked, other.unchecked) : (own.unchecked ?? other.unchecked),
    summary: own.summary && other.summary,
    versions: common(own.versions, other.versions),
    pictures: common(own.pictures, other.pictures),
  }
  const source = {
    ...own,
    ...(selects && selection),
    ...Object.fromEntries(texts.map((field) => [field, other[field]])),
    redact: united(own.redact, other.redact),
    accept: united(own.accept, other.accept),
    names: united(own.names, other.names),
    keep: common(own.keep, other.keep),
    hidePersonal: own.hidePersonal || other.hidePersonal,
    hideSecrets: own.hideSecrets || other.hideSecrets,
    anonymous: own.anonymous || other.anonymous,
    region: own.region ?? other.region,
  }
  return Object.fromEntries(Object.entries(source).filter(([, value]) => value !== undefined))
}

/** Identifies a file by its bytes. */
const fileIds = ({ files }: Contents): string[] => files.map((bytes) => hash('sha256', bytes))
/** Text without its stand-ins, for comparing. Their numbers differ between versions that leave out different units. */
const plain = (text = ''): string => text.split(STAND_IN).join('\0')

/** `own` without the units and files that `other` lacks. Both must hide the same words. */
export function commonContents(own: Contents, other: Contents): Contents {
  const [ownFiles, otherFiles] = [fileIds(own), fileIds(other)]
  const keysOf = ({ content }: Contents, files: readonly string[]): string[] =>
    content.units.map(({ role, kind, text, code, attachment = -1 }) =>
      [role, kind, plain(text), plain(code), files[attachment]].join('\n'),
    )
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
      units: shared.map((unit) =>
        unit.attachment === undefined ? unit : { ...unit, attachment: kept.indexOf(unit.attachment) },
      ),
      attachments: own.content.attachments.filter((_, index) => kept.includes(index)),
    },
    files: own.files.filter((_, index) => kept.includes(index)),
  }
}
