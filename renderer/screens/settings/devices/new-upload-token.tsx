import { useState } from 'react'
import { shares } from '../../../../node-core/contract/api/social/shares.ts'
import { tokens } from '../../../../node-core/contract/api/tokens.ts'
import { isLoopbackUrl } from '../../../../node-core/contract/loopback-url.ts'
import { useNow } from '../../../app/clock.tsx'
import { useText } from '../../../app/language/language.tsx'
import { usePlaceText } from '../../../app/language/place-text.ts'
import { Button } from '../../../components/button.tsx'
import { CopyButton } from '../../../components/copy-button.tsx'
import { Disclosure } from '../../../components/forms/disclosure.tsx'
import { Field } from '../../../components/forms/fields.tsx'
import { Form } from '../../../components/forms/form.tsx'
import { Loading } from '../../../components/loading.tsx'
import { Notice } from '../../../components/notice.tsx'
import dialog from '../../../components/overlays/dialog.module.css'
import { Modal } from '../../../components/overlays/modal.tsx'
import { useRead } from '../../../queries/api.ts'
import { usePairings } from '../../../queries/devices.ts'
import { useStatus } from '../../../queries/status.ts'
import { createToken, expiryIn, TokenExpiry, TokenSecret } from './new-token.tsx'
import css from './new-upload-token.module.css'

/** Creates a token that can only send conversations, and shows how to use it. */
export function NewUploadToken({ close }: { close: () => void }) {
  const text = useText()
  const now = useNow(60_000)
  const [secret, setSecret] = useState<string>()
  return (
    <Modal title={text('tokens.upload.new')} close={close}>
      {secret ? (
        <>
          <TokenSecret secret={secret} />
          <Instructions secret={secret} />
          <div className={dialog.actions}>
            <Button onClick={close}>{text('app.done')}</Button>
          </div>
        </>
      ) : (
        <Form
          submit={text('tokens.create')}
          method={tokens['tokens.create']}
          action={(call, field) =>
            createToken(call, text, { name: field('name'), scopes: ['upload'], expires: expiryIn(field, now) })
          }
          answered={({ token }) => setSecret(token)}
          cancel={close}
        >
          <p>{text('tokens.upload.text')}</p>
          <Field label={text('tokens.name')} name="name" required />
          <TokenExpiry days={0} />
        </Form>
      )}
    </Modal>
  )
}

/** The best address for other machines, with the fingerprint of the node's own authority if they need it. Undefined while loading. */
function useUploadAddress(): { origin: string; authority?: string | undefined } | undefined {
  const web = useRead(shares['shares.web-address'], { use: 'links' })
  // A hosted user may not ask for this, and has reached the server at its address.
  const lan = usePairings()
  const local = useStatus().data?.address ?? location.origin
  if ([web, lan].some(({ data, error }) => !data && !error)) return undefined
  if (web.data?.url?.startsWith('https:') && web.data.state !== 'none') return { origin: web.data.url }
  const origin = lan.data?.addresses.find((address) => address.startsWith('https:'))
  return origin ? { origin, authority: lan.data?.certificate?.fingerprint } : { origin: local }
}

const Lines = ({ content, what }: { content: string; what: string }) => (
  <div className={css.lines}>
    <pre dir="ltr">{content}</pre>
    <CopyButton content={content} what={what} />
  </div>
)

function Instructions({ secret }: { secret: string }) {
  const text = usePlaceText()
  const address = useUploadAddress()
  if (!address) return <Loading />
  const { origin, authority } = address
  const target = `--to ${origin}${authority ? ` --authority ${authority}` : ''} --token-file ~/.vivim-token`
  const hook = { type: 'command', command: `vivim import --hook ${target}`, timeout: 60 }
  const url = `${origin}/api/v1/uploads`
  const copy = text('tokens.upload.copy')
  return (
    <>
      {isLoopbackUrl(origin) && (
        <Notice kind="warning">
          <p>{text('tokens.upload.local')}</p>
        </Notice>
      )}
      <Disclosure title={text('tokens.upload.container')}>
        <p>{text('tokens.upload.container.token')}</p>
        <Lines what={copy} content={`(umask 077 && echo ${secret} > ~/.vivim-token)`} />
        <p>{text('tokens.upload.container.hook')}</p>
        <Lines what={copy} content={JSON.stringify({ hooks: { SessionEnd: [{ hooks: [hook] }] } })} />
        <p>{text('tokens.upload.container.other')}</p>
        <Lines what={copy} content={`vivim import ${target} ~/.codex/sessions`} />
      </Disclosure>
      <Disclosure title={text('tokens.upload.iphone')}>
        <p>
          {text('tokens.upload.iphone.untested')} {authority && text('tokens.upload.iphone.certificate')}
        </p>
        <ol className={css.steps}>
          <li>{text('tokens.upload.iphone.create')}</li>
          <li>{text('tokens.upload.iphone.text')}</li>
          <li>
            {text('tokens.upload.iphone.request')}
            <Lines what={copy} content={url} />
          </li>
          <li>
            {text('tokens.upload.iphone.header')}
            <Lines what={copy} content={`Bearer ${secret}`} />
          </li>
          <li>{text('tokens.upload.iphone.result')}</li>
        </ol>
      </Disclosure>
    </>
  )
}
