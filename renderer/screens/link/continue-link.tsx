/** Lets a link's reader continue the conversation in an assistant. The prompt is made in the browser, and nothing is stored. */
import { useState } from 'react'
import type { Part } from '../../../node-core/contract/content.ts'
import { continuationBudgets } from '../../../node-core/contract/library/continuation.ts'
import { type History, historyOf } from '../../../node-core/contract/library/history.ts'
import type { PostContent } from '../../../node-core/contract/social/post.ts'
import { messagesOf } from '../../../node-core/contract/social/post-messages.ts'
import { useText } from '../../app/language/language.tsx'
import { ContinueOnSite } from '../../components/continue-on-site.tsx'
import social from '../../components/social/social.module.css'

function continuationOf(content: PostContent): History & { title: string } {
  const files = content.attachments.map(({ kind, name, mime }): Part => ({ type: 'attachment', kind, name, mime, pointer: '' }))
  const { messages } = messagesOf(content, files, [])
  return { title: content.title ?? '', ...historyOf(messages, continuationBudgets.file, { whole: true }) }
}

export function ContinueLink({ content }: { content: PostContent }) {
  const text = useText()
  const [prepared] = useState(() => continuationOf(content))
  return (
    <section className={social.card} aria-label={text('agents.continue.title')}>
      <ContinueOnSite prepared={prepared} />
    </section>
  )
}
