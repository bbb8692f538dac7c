import { Brain, Puzzle } from 'lucide-react'
import { Fragment, createElement as h, type ReactNode } from 'react'
import { withoutOuterFences } from '../text/markdown-fences.ts'
import { stepOf } from '../text/tools/steps.ts'
import { Fold } from './fold.ts'
import { Formula, useKit, useText } from './kit.ts'
import { Artifact } from './made/artifact.ts'
import { Fenced } from './made/result.ts'
import { ExternalLink } from './markdown/elements.ts'
import { Markdown } from './markdown/markdown.ts'
import { formulaIn } from './markdown/parse.ts'
import { hasOnlyInlineTags } from './markdown/tidy.ts'
import { SummaryBlock, summaryBlockOf } from './summary-block.ts'
import { ToolCall, ToolResult, Value } from './tools/call.ts'
import { firstLine } from './tools/summary.ts'
import { isAwaited, type Unit } from './unit.ts'

export interface UnitContentProps {
  unit: Unit
  /** Loaded units of the same message, which may define links and footnotes. */
  around?: readonly Unit[] | undefined
  /** Number of enclosing headings in the message. */
  under?: number | undefined
  /** For a tool call: the result to show inside it. */
  result?: Unit | undefined
  /** For a call that started a sub-agent: its steps. */
  steps?: ReactNode
}

/** Renders any unit but an attachment, without executing its content or loading remote resources. */
export const UnitContent = (props: UnitContentProps): ReactNode =>
  h(useKit().Guard, { fallback: rawText(props.unit.text) }, h(UnitBody, props))

function UnitBody({ unit, around, under, result, steps }: UnitContentProps): ReactNode {
  const text = useText()
  const { AgentSteps } = useKit()
  const { id, title } = unit
  switch (unit.kind) {
    case 'code': {
      const block = summaryBlockOf(unit.name)
      return block ? h(SummaryBlock, { unit, block }) : h(Fenced, { code: unit.code ?? unit.text, language: unit.language, id })
    }
    case 'math':
      return h(Formula, { source: formulaIn(unit.text), display: true })
    case 'html':
      return hasOnlyInlineTags(unit.text)
        ? h(Markdown, { text: unit.text, id, citations: unit.citations })
        : rawText(unit.text.trim())
    case 'quote':
      return /^\s*>/.test(unit.text) ? h(Markdown, { text: unit.text, id, around }) : quotation(unit)
    case 'reasoning':
      return h(Fold, {
        id,
        icon: Brain,
        title: text('content.reasoning'),
        summary: firstLine(title ?? unit.text),
        inside: () =>
          h(
            Fragment,
            null,
            title && h(Markdown, { text: title, id: `${id} title` }),
            unit.text && h(Markdown, { text: unit.text, id }),
          ),
      })
    case 'tool-call':
      return h(ToolCall, {
        unit,
        result,
        steps: steps ?? (AgentSteps && stepOf(unit).kind === 'agent' && h(AgentSteps, { unit })),
      })
    case 'tool-result':
      return h(ToolResult, { unit })
    case 'artifact':
      return h(Artifact, { unit })
    case 'unknown':
      if (isAwaited(unit)) return h('p', { className: 'v-awaited' }, unit.first ? text('content.awaited') : '…')
      return h(Fold, {
        id,
        icon: Puzzle,
        title: text('content.unknown'),
        summary: unit.name,
        inside: () => h(Value, { value: unit.data ?? unit.text, id, name: unit.name ?? '' }),
      })
    default:
      return h(Markdown, { text: withoutOuterFences(unit), id, around, citations: unit.citations, under })
  }
}

const rawText = (text: string): ReactNode => h('pre', { className: 'v-html', dir: 'auto' }, text)

const quotation = ({ id, text, title, url }: Unit): ReactNode =>
  h(
    'figure',
    { className: 'v-quote' },
    h('blockquote', null, h(Markdown, { text, id })),
    (title || url) && h('figcaption', { dir: 'auto' }, url ? h(ExternalLink, { address: url }, title || url) : title),
  )
