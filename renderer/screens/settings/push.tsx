/** Web Push settings for this browser. */
// biome-ignore lint/style/noRestrictedImports: also reads the browser's subscription.
import { useQuery } from '@tanstack/react-query'
import { push } from '../../../node-core/contract/api/social/push.ts'
import { useClient } from '../../app/client-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { usePlaceText } from '../../app/language/place-text.ts'
import type { Call } from '../../client.ts'
import { useShownError } from '../../components/errors.ts'
import { Choice } from '../../components/forms/choice.tsx'
import { ErrorNotice, Notice } from '../../components/notice.tsx'
import { HelpText, PageSection } from '../../components/parts.tsx'
import { browserSubscription, canPush, PushRefused, subscribeBrowser } from '../../offline/push.ts'
import { useWrite } from '../../queries/write.ts'

const modes = ['off', 'plain', 'content'] as const
type Mode = (typeof modes)[number]

export function PushSettings() {
  const text = usePlaceText()
  return (
    <PageSection title={text('push.title')}>
      <p>{text('push.text')}</p>
      {canPush() ? <PushForm /> : <HelpText>{text('push.unsupported')}</HelpText>}
    </PageSection>
  )
}

function PushForm() {
  const text = useText()
  // biome-ignore lint/plugin: for the read below.
  const { call } = useClient()
  const state = useQuery({
    queryKey: ['push'],
    meta: { shows: [] },
    async queryFn({ signal }) {
      const { publicKey, subscription } = await call(push['push.get'], {}, signal)
      // Either side can have dropped the subscription.
      const isOn = subscription && subscription.endpoint === (await browserSubscription())?.endpoint
      const mode: Mode = isOn ? (subscription.content ? 'content' : 'plain') : 'off'
      return { publicKey, mode, refused: isOn ? subscription.refused : undefined }
    },
  })
  const subscribe = useSubscribe()
  async function unsubscribe(call: Call): Promise<void> {
    await call(push['push.unsubscribe'], {})
    await (await browserSubscription())?.unsubscribe()
  }
  const change = useWrite((call, { mode, publicKey }: { mode: Mode; publicKey: string }) =>
    (mode === 'off' ? unsubscribe(call) : subscribe(call, publicKey, mode === 'content')).finally(state.refetch),
  )
  const { data } = state
  const error = change.error ?? state.error
  return (
    <>
      {data && (
        <Choice
          quiet
          label={text('push.title')}
          value={(change.pending ?? data).mode}
          change={(mode) => change.run({ mode, publicKey: data.publicKey })}
          options={modes.map((value) => ({ value, label: text(`push.${value}`), more: text(`push.${value}.more`) }))}
        />
      )}
      {data?.refused && (
        <Notice kind="warning">
          <p>{text('push.refused.service', { status: String(data.refused) })}</p>
        </Notice>
      )}
      <PushError error={error} />
    </>
  )
}

/** Returns a function to call in response to a press. With `content`, pushes name the sender and show an excerpt. */
export function useSubscribe(): (call: Call, publicKey: string, content: boolean) => Promise<void> {
  const text = useText()
  return async (call, publicKey, content) => {
    const titles = {
      message: text('push.message'),
      call: text('push.call'),
      reply: text('push.reply'),
      mention: text('circles.push.mention'),
      share: text('circles.push.share'),
    }
    await call(push['push.subscribe'], { ...(await subscribeBrowser(publicKey)), titles, host: location.host, content })
  }
}

export function PushError({ error }: { error: unknown }) {
  const text = useText()
  useShownError(error)
  if (!(error instanceof PushRefused)) return <ErrorNotice error={error} />
  return (
    <Notice kind="warning">
      <p>{text(`push.refused.${error.by}`)}</p>
    </Notice>
  )
}
