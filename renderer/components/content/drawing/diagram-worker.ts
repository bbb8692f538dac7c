/** Runs Mermaid without a document or a network (see `page-policy.ts`). It answers `ready`, and then each source with its SVG. */
import type Mermaid from 'mermaid'
import { mermaidOptions, withQuotedLabels } from '../../../../node-core/view/made/diagram.ts'

async function answer({ library, source }: { library?: string; source?: string }): Promise<string> {
  if (library) return await import(/* @vite-ignore */ library).then(() => 'ready')
  const { mermaid } = self as unknown as { mermaid: typeof Mermaid }
  return (await mermaid.render('diagram', withQuotedLabels(source ?? ''), mermaidOptions)).svg
}

self.onmessage = async ({ data }) => self.postMessage(await answer(data).catch(() => ''))
