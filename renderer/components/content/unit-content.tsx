import { memo } from 'react'
import { ErrorBoundary } from '../boundary.tsx'
import { Artifact } from './artifact/artifact.tsx'
import { Attachment } from './attachment/attachment.tsx'
import { CodeBlock } from './code/code-block.tsx'
import { Formula } from './formula/formula.tsx'
import { Markdown } from './markdown/markdown.tsx'
import { formulaIn } from './markdown/parse.ts'
import { Reasoning, ToolCall, ToolResult, Unknown } from './parts/parts.tsx'
import { Quote } from './parts/quote.tsx'
import type { Unit } from './unit.ts'
import css from './unit-content.module.css'

export interface UnitContentProps {
  unit: Unit
  /** Loaded units of the same message, which may define links and footnotes. */
  around?: readonly Unit[] | undefined
  /** Number of enclosing headings in the message. */
  under?: number | undefined
}

/** Renders a unit without executing its content or loading remote resources. */
export const UnitContent = memo(function UnitContent({ unit, around, under }: UnitContentProps) {
  return (
    <ErrorBoundary fallback={<RawText text={unit.text} />}>
      <UnitBody unit={unit} around={around} under={under} />
    </ErrorBoundary>
  )
})

function UnitBody({ unit, around, under }: UnitContentProps) {
  switch (unit.kind) {
    case 'code':
      return <CodeBlock code={unit.code ?? unit.text} language={unit.language} id={unit.id} />
    case 'math':
      return <Formula source={formulaIn(unit.text)} display />
    case 'html':
      return <RawText text={unit.text.trim()} />
    case 'quote':
      return <Quote unit={unit} around={around} />
    case 'reasoning':
      return <Reasoning unit={unit} />
    case 'tool-call':
      return <ToolCall unit={unit} />
    case 'tool-result':
      return <ToolResult unit={unit} />
    case 'artifact':
      return <Artifact unit={unit} />
    case 'attachment':
      return <Attachment unit={unit} />
    case 'unknown':
      return <Unknown unit={unit} />
    default:
      return <Markdown text={unit.text} id={unit.id} around={around} citations={unit.citations} under={under} />
  }
}

/** Raw text. Also the fallback that keeps a render error from breaking the conversation. */
const RawText = ({ text }: { text: string }) => (
  <pre className={css.html} dir="auto">
    {text}
  </pre>
)
