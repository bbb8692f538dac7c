// biome-ignore lint/style/noRestrictedImports: combines several requests.
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { conversations } from '../../../node-core/contract/api/library/conversations.ts'
import type { ConversationId, MessageId } from '../../../node-core/contract/ids.ts'
import { agentSources } from '../../../node-core/contract/library/agent-sources.ts'
import { totalChanges } from '../../../node-core/text/tools/changes.ts'
import { changesIn, isTool, type ToolUnit } from '../../../node-core/text/tools/steps.ts'
import { ChangedFiles as FileList } from '../../../node-core/view/tools/diff.ts'
import { allItems } from '../../all-items.ts'
import { useClient } from '../../app/client-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { Loading } from '../../components/loading.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { useSummary } from '../../queries/library/conversations.ts'
import css from './outline.module.css'

/** The files that an agent changed. Listing them reads the whole session, so that waits until the list is opened. */
export function ChangedFiles({ conversation, leaf }: { conversation: ConversationId; leaf: MessageId | undefined }) {
  const text = useText()
  const { call } = useClient()
  const [open, setOpen] = useState(false)
  const source = useSummary(conversation).data?.source ?? ''
  const { data, error } = useQuery({
    queryKey: ['conversations', 'changed-files', conversation, leaf ?? null],
    enabled: open,
    async queryFn({ signal }) {
      const tools: ToolUnit[] = []
      for await (const unit of allItems(call, conversations['conversations.units'], { conversation, leaf, limit: 200 }, signal))
        if (isTool(unit)) tools.push(unit.kind === 'tool-call' ? unit : { ...unit, text: '', data: null })
      return totalChanges(changesIn(tools))
    },
  })
  if (!agentSources.includes(source)) return null
  return (
    <details className={`v-fold ${css.files}`} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary className="v-line">{data ? text('content.changed', { count: data.length }) : text('file.changed')}</summary>
      {data ? <FileList files={data} /> : error ? <ErrorNotice error={error} /> : open && <Loading />}
    </details>
  )
}
