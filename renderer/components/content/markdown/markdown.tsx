import { KitContext } from '../../../../node-core/view/kit.ts'
import { type MarkdownProps, Markdown as Shared } from '../../../../node-core/view/markdown/markdown.ts'
import { appKit } from '../kit.ts'

/** Markdown outside a unit or a post. */
export const Markdown = (props: MarkdownProps) => (
  <KitContext value={appKit}>
    <Shared {...props} />
  </KitContext>
)
