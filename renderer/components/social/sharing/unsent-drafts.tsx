/** Lists the drafts of shares that no other screen leads back to. */
import { lazy, Suspense, useState } from 'react'
import { conversations } from '../../../../node-core/contract/api/library/conversations.ts'
import type { ConversationId } from '../../../../node-core/contract/ids.ts'
import { shownTitle } from '../../../../node-core/text/shown-title.ts'
import { useText } from '../../../app/language/language.tsx'
import { useOfflineState } from '../../../app/offline-context.tsx'
import { useRead } from '../../../queries/api.ts'
import { NEWEST_COLLECTION, useSavedDraft } from '../../../queries/drafts.ts'
import { Row, RowFacts } from '../../row.tsx'
import { parseShareDraft, type ShareDraft } from './share-draft.ts'
import css from './waiting-drafts.module.css'

const ShareDialog = lazy(() => import('./share-dialog.tsx'))

/** Shares that were begun on this device while its computer was off. They exist nowhere else. */
export default function DeviceDrafts() {
  const text = useText()
  const unsent = useOfflineState().figures?.social.unsent ?? []
  const drafts = unsent.flatMap(({ id, draft }) => (draft ? { id, draft } : []))
  return <DraftList heading={text('phone.drafts.here')} drafts={drafts} />
}

/** The post of several parts that the user last arranged, and has neither sent nor discarded. */
export function UnfinishedCollection() {
  const text = useText()
  const [draft, , read] = useSavedDraft(NEWEST_COLLECTION)
  return (
    <DraftList
      heading={text('redaction.part.unfinished')}
      drafts={draft ? [{ id: NEWEST_COLLECTION, draft }] : []}
      reread={read.again}
    />
  )
}

interface ListProps {
  heading: string
  drafts: readonly { id: string; draft: string }[]
  /** For a draft on the node, which erases it without a notice when one of its conversations is deleted. */
  reread?: () => Promise<string | undefined>
}

/** Renders nothing without any drafts. */
function DraftList({ heading, drafts, reread }: ListProps) {
  const text = useText()
  // The dialog outlives its row, which can go when the draft is edited or sent.
  const [opened, open] = useState<ShareDraft['opening']>()
  return (
    <>
      {drafts.length > 0 && (
        <section className={css.drafts} aria-label={heading}>
          <h2>{heading}</h2>
          <ul>
            {drafts.map(({ id, draft: stored }) => {
              const draft = parseShareDraft(stored)
              return (
                <li key={id}>
                  <Row
                    as="button"
                    name={<DraftName draft={draft} />}
                    onClick={async () => open(parseShareDraft((await reread?.()) ?? stored).opening)}
                  >
                    <RowFacts facts={[text('phone.unsent')]} />
                  </Row>
                </li>
              )
            })}
          </ul>
        </section>
      )}
      <Suspense>
        {opened && <ShareDialog initial={opened.source} circle={opened.circle} share={undefined} close={() => open(undefined)} />}
      </Suspense>
    </>
  )
}

/** The share's own title, that of its conversation, or its comment. */
export function DraftName({ draft: { changes, attached, opening } }: { draft: ShareDraft }) {
  const text = useText()
  // The id of a message or unit starts with its conversation's.
  const conversation = (attached ?? opening?.source.items?.[0] ?? '').slice(0, 26) as ConversationId
  const { data } = useRead(conversations['conversations.get'], { conversation }, { enabled: conversation !== '' })
  return (
    <>
      {shownTitle(changes.title || opening?.source.title || data?.title || changes.comment?.slice(0, 200) || '') ||
        text('social.post')}
    </>
  )
}
