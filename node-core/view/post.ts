/** A post's content, for the link page, the public page and a shared file. The app shows conversations in its reader. */

import { FilePen, List } from 'lucide-react'
import { Fragment, createElement as h, type ReactNode, useId, useMemo } from 'react'
import type { MessageId, UnitId } from '../contract/ids.ts'
import { assistantName } from '../contract/library/assistant-name.ts'
import { subjectOf } from '../contract/library/title.ts'
import { headingLine, headingTextOf, isPartHeading } from '../contract/social/parts.ts'
import { highlightLimits, type PostContent, type PostUnit } from '../contract/social/post.ts'
import { afterTitle } from '../text/after-title.ts'
import { shownTitle } from '../text/shown-title.ts'
import { plainLine } from '../text/strip-markdown.ts'
import { totalChanges } from '../text/tools/changes.ts'
import { isSummaryUnit } from '../text/tools/shared-summary.ts'
import { changesIn, isTool, pairResults } from '../text/tools/steps.ts'
import { Fold } from './fold.ts'
import { withChips } from './hidden-detail.ts'
import { useText } from './kit.ts'
import { isLongTitle } from './long-title.ts'
import { Markdown } from './markdown/markdown.ts'
import { ToolRun } from './tools/call.ts'
import { ChangedFiles, Counts } from './tools/diff.ts'
import type { Unit } from './unit.ts'
import { UnitContent } from './unit-content.ts'

/** A conversation with this many prompts gets an outline. */
const OUTLINE_PROMPTS = 4

type SharedUnit = Unit & Pick<PostUnit, 'attachment'> & { inner?: SharedUnit[]; index?: number; mark?: { id?: string } }
/** Consecutive units of one speaker. Tool results belong to the assistant's turn. */
interface Turn {
  readonly role: Exclude<PostUnit['role'], 'tool'>
  readonly units: [SharedUnit, ...SharedUnit[]]
}

export interface PostProps {
  content: PostContent
  /** Renders the attachment with this index. */
  file(index: number): ReactNode
  /** The post is the page's subject, so its title is the main heading. */
  main?: boolean | undefined
  /** Links each hashtag in the comment to this URL followed by the tag. */
  hashtags?: string | undefined
  /** The highlight's card and how to reply. They stand before the outline. */
  lead?: ReactNode
  reply?: ReactNode
  /** The units of the highlight, and an id for the first. */
  marked?: { unit: number; lastUnit: number; id: string } | undefined
}

function turnsOf(units: readonly PostUnit[], prefix: string, marked?: PostProps['marked']): Turn[] {
  const turns: Turn[] = []
  let message = ''
  for (const [index, shared] of units.entries()) {
    if (shared.first) message = `${prefix}${index}`
    const unit: SharedUnit = { ...shared, index, id: `${prefix}-${index}` as UnitId, message: message as MessageId, part: 0 }
    if (marked && index >= marked.unit && index <= marked.lastUnit) unit.mark = index === marked.unit ? { id: marked.id } : {}
    const role = unit.role === 'tool' || isTool(unit) ? 'assistant' : unit.role
    const last = turns.at(-1)
    const caller = shared.step ? last?.units.at(-1) : undefined
    if (caller?.kind === 'tool-call') {
      caller.inner ??= []
      caller.inner.push(unit)
      continue
    }
    const newSpeaker =
      unit.first && (role === 'user' || (unit.model && last?.units[0].model && unit.model !== last.units[0].model))
    if (last?.role === role && !newSpeaker && !isPartHeading(last.units[0]) && !isPartHeading(unit)) last.units.push(unit)
    else turns.push({ role, units: [unit] })
  }
  return turns
}

export function Post({ content, file, main, hashtags, lead, reply, marked }: PostProps): ReactNode {
  const text = useText()
  const id = useId()
  const { title, comment, warning, model, attachments, quote, units, stepsNotShared } = content
  const turns = useMemo(() => turnsOf(units, id, marked), [units, id, marked])
  // Each part names its own assistant.
  const usualModel = units.some(isPartHeading) ? undefined : model
  const isRepeated = !lead && afterTitle(title, units.find(({ kind }) => kind !== 'attachment')?.text ?? '') !== undefined
  const heading =
    title &&
    h(
      main ? 'h1' : 'h2',
      { 'className': isRepeated ? 'visually-hidden' : 'v-title', 'data-long': isLongTitle(title) || undefined, 'dir': 'auto' },
      withChips(shownTitle(title)),
    )
  const loose = [...attachments.keys()].filter((index) => !units.some(({ attachment }) => attachment === index))
  const body = (): ReactNode =>
    h(
      'div',
      { className: 'v-post' },
      main && heading,
      comment && h('div', { className: 'v-comment' }, h(Markdown, { text: comment, id, hashtags, mentions: true })),
      quote && h('blockquote', { className: 'v-prompt', dir: 'auto' }, withChips(quote.text)),
      !main && heading,
      lead,
      units.length > 0 && reply,
      h(Overview, { turns, id, startsOpen: main === true }),
      turns.map((turn) => h(TurnView, { key: turn.units[0].id, turn, model: usualModel, file, main })),
      stepsNotShared ? h('p', { className: 'v-not-shared' }, text('content.not-shared', { count: stepsNotShared })) : null,
      loose.map((index) => h(Fragment, { key: index }, file(index))),
      units.length === 0 && reply,
    )
  if (!warning) return body()
  return h(
    'div',
    { className: 'v-warning' },
    h(Fold, {
      id: `${id} warning`,
      title: text('content.warning', { warning }),
      inside: body,
    }),
  )
}

/** The props of a link within the page. A link page keeps its key in the fragment, so the app scrolls without following the link. */
export const jumpTo = (id: string) => ({
  href: `#${id}`,
  onClick(event: { preventDefault(): void; currentTarget: unknown }): void {
    event.preventDefault()
    ;(event.currentTarget as Anchor).ownerDocument.getElementById(id)?.scrollIntoView()
  },
})

function Overview({ turns, id, startsOpen }: { turns: readonly Turn[]; id: string; startsOpen: boolean }): ReactNode {
  const text = useText()
  const files = useMemo(() => changedIn(turns), [turns])
  const parts = turns.filter(({ units }) => isPartHeading(units[0]))
  const prompts = parts.length > 0 ? parts : turns.filter(({ role }) => role === 'user')
  const hasOutline = parts.length > 1 || prompts.length >= OUTLINE_PROMPTS
  const entry = ({ units }: Turn): ReactNode => {
    const prompt = units
      .slice(0, 5)
      .map((unit) => unit.text.slice(0, 1000))
      .join('\n')
    const label = isPartHeading(units[0])
      ? headingTextOf(units[0]) || headingLine(units[0])
      : plainLine(subjectOf(prompt) ?? prompt, highlightLimits.question) || text('content.file')
    return h('li', { key: units[0].id }, h('a', { ...jumpTo(units[0].id), dir: 'auto' }, withChips(label)))
  }
  if (!hasOutline && files.length === 0) return null
  return h(
    'div',
    { className: 'v-overview' },
    hasOutline &&
      h(Fold, {
        id: `${id} outline`,
        icon: List,
        title: text('content.outline'),
        startsOpen,
        inside: () => h('ol', { className: 'v-outline' }, prompts.map(entry)),
      }),
    h(Changes, { id, files }),
  )
}

function changedIn(turns: readonly Turn[]): ReturnType<typeof totalChanges> {
  const units = turns.flatMap((turn) => turn.units)
  return totalChanges([units, ...units.map(({ inner = [] }) => inner)].flatMap(changesIn))
}

function Changes({ id, files }: { id: string; files: ReturnType<typeof totalChanges> }): ReactNode {
  const text = useText()
  if (files.length === 0) return null
  return h(Fold, {
    id: `${id} files`,
    icon: FilePen,
    title: text('content.changed', { count: files.length }),
    badge: h(Counts, { files }),
    inside: () => h(ChangedFiles, { files }),
  })
}

/** The files that the shared steps changed, for the app's reader. */
export const PostChanges = ({ id, units }: { id: string; units: readonly PostUnit[] }): ReactNode =>
  h(Changes, { id, files: useMemo(() => changedIn(turnsOf(units, id)), [units, id]) })

/** The node compiles this file without the DOM's types. */
interface Anchor {
  readonly ownerDocument: { getElementById(id: string): { scrollIntoView(): void } | null }
}

/** Groups tool calls, their results and the reasoning between them. Any other unit is a group of one. */
function groupsOf(units: readonly SharedUnit[]): SharedUnit[][] {
  const groups: SharedUnit[][] = []
  const works = (unit: SharedUnit | undefined): boolean => unit !== undefined && (isTool(unit) || unit.kind === 'reasoning')
  for (const unit of units) {
    const last = groups.at(-1)
    if (last && works(unit) && works(last[0])) last.push(unit)
    else groups.push([unit])
  }
  return groups
}

/** A sub-agent's last words are usually repeated as the result of its call. */
function withoutReport(steps: readonly SharedUnit[], report = ''): SharedUnit[] {
  return steps.slice(0, steps.findLastIndex((unit) => isTool(unit) || !report.includes(unit.text.trim())) + 1)
}

/** One speaker's units, with results inside their calls and runs of calls folded. */
export function UnitList({ units, file }: { units: readonly SharedUnit[] } & Pick<PostProps, 'file'>): ReactNode {
  const results = pairResults(units)
  const paired = new Set(results.values())
  const definitions = Map.groupBy(
    units.filter((unit) => !isTool(unit) && unit.text.includes(']:')),
    ({ message }) => message,
  )
  const content = (unit: SharedUnit): ReactNode => {
    if (unit.kind === 'attachment') return h(Fragment, { key: unit.id }, file(unit.attachment ?? -1))
    const result = results.get(unit)
    const steps = unit.inner && h(UnitList, { units: withoutReport(unit.inner, result?.text), file })
    return h(UnitContent, { key: unit.id, unit, result, steps, around: definitions.get(unit.message) })
  }
  const show = (unit: SharedUnit): ReactNode => {
    const shown = paired.has(unit) ? null : content(unit)
    return unit.mark ? h('div', { key: unit.id, className: 'v-marked', ...unit.mark }, shown) : shown
  }
  return groupsOf(units).flatMap((group): ReactNode[] => {
    const id = group[0]?.id ?? ''
    if (group.filter(({ kind }) => kind === 'tool-call').length < 2) return group.map(show)
    return [h(ToolRun, { key: id, id, units: group, inside: () => group.map(show) })]
  })
}

/** A part's number and heading. The heading is shown as text, whatever its unit holds. */
export const PartHeading = ({
  unit,
  id,
  as = 'h2',
}: {
  unit: Pick<PostUnit, 'text'>
  id?: string
  as?: 'h2' | 'h3'
}): ReactNode => h(as, { id, className: 'v-part', dir: 'auto' }, withChips(headingLine(unit)))

function TurnView({
  turn: { role, units },
  model,
  file,
  main,
}: { turn: Turn; model: string | undefined } & Pick<PostProps, 'file' | 'main'>): ReactNode {
  const text = useText()
  if (isPartHeading(units[0])) return h(PartHeading, { unit: units[0], id: units[0].id, as: main ? 'h2' : 'h3' })
  const isSummary = isSummaryUnit(units[0])
  const writer = role === 'assistant' && !isSummary ? (units[0].model ?? model) : undefined
  const speaker = writer ? assistantName(writer) : text(isSummary ? 'content.summary' : `content.speaker.${role}`)
  return h(
    'div',
    { id: units[0].id, className: role === 'user' ? 'v-turn v-prompt' : 'v-turn' },
    h(main ? 'h2' : 'p', { className: 'v-speaker', title: writer }, speaker),
    h(UnitList, { units, file }),
  )
}
