/** Lets a link's reader go on with the conversation in an assistant. The prompt is made in the browser, and nothing is stored. */
import { useState } from 'react'
import type { Part } from '../../../node-core/contract/content.ts'
import { continuationBudgets } from '../../../node-core/contract/library/continuation.ts'
import { historyOf } from '../../../node-core/contract/library/history.ts'
import type { PostContent } from '../../../node-core/contract/social/post.ts'
import { messagesOf } from '../../../node-core/contract/social/post-messages.ts'
import { useText } from '../../app/language/language.tsx'
import { ContinueOnSite } from '../../components/continue-on-site.tsx'
import { CopyButton } from '../../components/copy-button.tsx'
import social from '../../components/social/social.module.css'

function continuationOf(content: PostContent): ReturnType<typeof historyOf> {
  const files = content.attachments.map(({ kind, name, mime }): Part => ({ type: 'attachment', kind, name, mime, pointer: '' }))
  return historyOf(messagesOf(content, files, []).messages, continuationBudgets.prompt)
}

export function ContinueLink({ content }: { content: PostContent }) {
  const text = useText()
  const [{ prompt, budget, omitted }] = useState(() => continuationOf(content))
  return (
    <section className={social.card} aria-label={text('agents.continue.title')}>
      <p>{text('agents.continue.lead')}</p>
      <ContinueOnSite prepare={async () => prompt} />
      <div>
        <CopyButton content={prompt} what={text('agents.continue.prompt')} wide />
      </div>
      {omitted > 0 && <p className={social.soft}>{text('agents.continue.cut', { budget, omitted })}</p>}
    </section>
  )
}
