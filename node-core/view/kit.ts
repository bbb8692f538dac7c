/**
 * The parts of content that differ between the app and a page without script. Everything else in `view` is shared.
 * Components use `createElement`, because the node runs this source without a compiler.
 */
import { type ComponentType, createContext, createElement as h, type ReactNode, use } from 'react'
import { useIntl } from 'react-intl'
import type { Run } from './code/runs.ts'
import type { SvgImage } from './made/svg.ts'
import type { parseMarkdown } from './markdown/parse.ts'
import { texOf } from './markdown/tex.ts'
import type english from './messages/en.json'
import type { Unit } from './unit.ts'

export interface CodeProps {
  code: string
  language?: string | undefined
  /** A label to show instead of the language. */
  name?: string | undefined
  /** Unique on the screen. */
  id: string
  /** Wrap lines by default, for prose. */
  wrapped?: boolean
}
export interface FormulaProps {
  source: string
  display?: boolean | undefined
}
export interface FootnoteProps {
  label: string
  /** A cited source. Without script, the number links to it. */
  address?: string | undefined
  children?: ReactNode
}
export interface TableProps {
  dir: 'ltr' | 'rtl' | undefined
  children?: ReactNode
}

export interface PageProps {
  shape: 'page' | 'component'
  source: string
  title: string
}

export interface EnlargeProps {
  url: string
  name: string
  children?: ReactNode
}

export interface Kit {
  readonly Code: ComponentType<CodeProps>
  readonly Formula: ComponentType<FormulaProps>
  readonly Footnote: ComponentType<FootnoteProps>
  readonly TableBox: ComponentType<TableProps>
  /** Runs a page in the sandbox. Without it, a page is shown as its source. */
  readonly Page?: ComponentType<PageProps> | undefined
  /** Wraps a drawing in a button that shows it large. */
  readonly Enlarge?: ComponentType<EnlargeProps> | undefined
  /** The buttons beside an artifact's title. */
  readonly ArtifactTools?: ComponentType<{ unit: Unit }> | undefined
  /** Loads the steps of the sub-agent that a call started. A share has them among its units instead. */
  readonly AgentSteps?: ComponentType<{ unit: Unit }> | undefined
  /** Shows `fallback` if `children` throws. */
  readonly Guard: ComponentType<{ fallback: ReactNode; children?: ReactNode }>
  /** Overrides the length above which Markdown is shown unparsed. */
  readonly longestMarkdown?: number
  /** Replaces the parser, with one that keeps its results. */
  readonly parse?: typeof parseMarkdown
  /** SVG or Mermaid as an image. Undefined while it is being drawn. */
  useDrawing(shape: 'picture' | 'diagram', source: string): SvgImage | 'failed' | undefined
  useHighlight(code: string, language: string | undefined): readonly Run[] | undefined
  /** A fold's state. Without a setter, closed folds are rendered too, so that they open without script. */
  useOpen(id: string, initial: boolean): readonly [boolean, ((open: boolean) => void)?]
}

export const KitContext = createContext<Kit | undefined>(undefined)

export function useKit(): Kit {
  const kit = use(KitContext)
  if (!kit) throw new Error('Content needs a KitContext.')
  return kit
}

export const Code = (props: CodeProps): ReactNode => h(useKit().Code, props)
export const Formula = (props: FormulaProps): ReactNode => h(useKit().Formula, { ...props, source: texOf(props.source) })
export const Footnote = (props: FootnoteProps): ReactNode => h(useKit().Footnote, props)
export const TableBox = (props: TableProps): ReactNode => h(useKit().TableBox, props)

export type Text = (id: keyof typeof english, values?: Readonly<Record<string, string | number>>) => string

export function useText(): Text {
  const intl = useIntl()
  return (id, values) => intl.formatMessage({ id }, values)
}
