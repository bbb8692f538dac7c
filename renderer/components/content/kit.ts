/** The app's interactive forms of the shared content components, and their styles. */
import type { Kit } from '../../../node-core/view/kit.ts'
import { useEntryState } from '../../app/entry-state.ts'
import { ErrorBoundary } from '../boundary.tsx'
import { Page } from './artifact/page.tsx'
import { ArtifactTools } from './artifact/tools.tsx'
import { CodeBlock } from './code/code-block.tsx'
import { useHighlight } from './code/highlight.ts'
import { Enlarge } from './drawing/enlarge.tsx'
import { useDrawing } from './drawing/use-drawing.ts'
import { Formula } from './formula/formula.tsx'
import { Footnote, TableBox } from './markdown/elements.tsx'
import '../../../node-core/view/styles/markdown.css'
import '../../../node-core/view/styles/code.css'
import '../../../node-core/view/styles/parts.css'
import '../../../node-core/view/styles/result.css'
import '../../../node-core/view/styles/post.css'
import '../../../node-core/view/styles/card.css'

/** Needs no session, so the link page uses it too. */
export const appKit: Kit = {
  Code: CodeBlock,
  Formula,
  Footnote,
  TableBox,
  Page,
  ArtifactTools,
  Enlarge,
  useDrawing,
  Guard: ErrorBoundary,
  useHighlight,
  useOpen: useEntryState,
}

/** The components of a printout: every fold is open, and a web page is shown as its source. */
export const paperKit: Kit = { ...appKit, Page: undefined, ArtifactTools: undefined, Enlarge: undefined, useOpen: () => [true] }
