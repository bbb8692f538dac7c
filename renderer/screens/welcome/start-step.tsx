import { useEffect, useState } from 'react'
import { conversations } from '../../../node-core/contract/api/library/conversations.ts'
import { useText } from '../../app/language/language.tsx'
import { usePreference } from '../../app/preferences-context.tsx'
import { Button } from '../../components/button.tsx'
import { Actions } from '../../components/parts.tsx'
import { SampleOffer } from '../../components/sample-offer.tsx'
import { ShareButton } from '../../components/social/share-button.tsx'
import { useRead } from '../../queries/api.ts'
import { AddFriendButton } from '../network/add-friend.tsx'
import css from './welcome.module.css'

/** The last step of onboarding: the two things that start the social side. */
export function StartStep({ toImport }: { toImport: () => void }) {
  const text = useText()
  const [{ welcomed }, change] = usePreference()
  const { data: newest } = useRead(conversations['conversations.list'], { limit: 3 })
  // A running import would push a conversation off the list, and its open dialog with it.
  const [kept, keep] = useState<typeof newest>()
  const data = kept ?? newest
  useEffect(() => {
    if (!welcomed) change({ welcomed: true })
  }, [welcomed, change])
  return (
    <div className={css.content}>
      <p className={css.lead}>{text('welcome.start.text')}</p>
      <section className={css.card}>
        <h2>{text('welcome.friend')}</h2>
        <p>{text('welcome.friend.text')}</p>
        <Actions>
          <AddFriendButton />
        </Actions>
      </section>
      <section className={css.card}>
        <h2>{text('welcome.share')}</h2>
        <p>{text(data?.items.length === 0 ? 'welcome.share.none' : 'welcome.share.text')}</p>
        {data?.items.map(({ id, title }) => (
          <div key={id} className={css.conversation}>
            <bdi>{title ?? text('library.untitled')}</bdi>
            <ShareButton label={text('welcome.share.button')} source={{ items: [id] }} onOpen={() => keep(data)} />
          </div>
        ))}
        {data?.items.length === 0 && (
          <>
            <Actions>
              <Button onClick={toImport}>{text('welcome.chats.title')}</Button>
            </Actions>
            <SampleOffer />
          </>
        )}
      </section>
    </div>
  )
}
