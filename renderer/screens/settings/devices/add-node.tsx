import { useState } from 'react'
import { useLocation } from 'wouter'
import { isVivimError } from '../../../../node-core/contract/errors.ts'
import { isComputerLink, readCode } from '../../../../node-core/contract/pairing.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { Field } from '../../../components/forms/fields.tsx'
import { PlainForm } from '../../../components/forms/form.tsx'
import { ErrorNotice } from '../../../components/notice.tsx'
import dialog from '../../../components/overlays/dialog.module.css'
import { Modal } from '../../../components/overlays/modal.tsx'
import { useOtherComputers } from '../../../queries/computers.ts'
import { type AddNodeState, type NodeRequest, useAddNode } from '../../../queries/nodes.ts'
import { nodeName } from './node-name.ts'
import css from './pair-device.module.css'
import { keepPendingNode, type PendingNode } from './pending-node.ts'

const titles = {
  form: 'nodes.add.title',
  asking: 'nodes.add.title',
  compare: 'nodes.add.compare.title',
  confirm: 'nodes.add.confirm.title',
  revoked: 'nodes.add.revoked.title',
  done: 'nodes.add.done.title',
} as const satisfies Record<AddNodeState['step'], string>

/** Adds another of the user's nodes: address, certificate check, then confirmation on that node. */
export function AddNode({ begin, close }: { begin: PendingNode; close: () => void }) {
  const text = useText()
  const { adding, ask } = useAddNode()
  const computers = useOtherComputers()
  const [url, setUrl] = useState(begin.url)
  const [code, setCode] = useState(begin.code)
  return (
    <Modal title={text(titles[adding.step])} close={close}>
      {adding.step === 'form' ? (
        <Fields url={url} setUrl={setUrl} code={code} setCode={setCode} error={adding.error} send={ask} close={close} />
      ) : (
        <>
          {/* All steps share one live region, so each is announced. */}
          <div role="status" className={css.claim}>
            {adding.step === 'asking' && <p>{text('nodes.add.asking')}</p>}
            {adding.step === 'compare' && (
              <>
                <p>{text('nodes.add.compare')}</p>
                <p className={css.address} dir="ltr">
                  {adding.fingerprint}
                </p>
              </>
            )}
            {adding.step === 'confirm' && (
              <>
                <p>{text('nodes.add.confirm')}</p>
                <p className={css.number} dir="ltr">
                  {adding.number}
                </p>
              </>
            )}
            {adding.step === 'revoked' && <p>{text('nodes.add.revoked', { count: adding.changes })}</p>}
            {adding.step === 'done' && <p>{text('nodes.add.done', { url: nodeName(adding.node, text, computers) })}</p>}
          </div>
          <div className={dialog.actions}>
            <Button onClick={close}>{text(adding.step === 'done' ? 'app.done' : 'app.cancel')}</Button>
            {adding.step === 'compare' && (
              <Button kind="primary" onClick={() => ask({ ...adding.request, authority: adding.fingerprint })}>
                {text('nodes.add.compare.agree')}
              </Button>
            )}
            {/* Neither button is primary, because only the user knows the answer. */}
            {adding.step === 'revoked' && (
              <>
                <Button onClick={() => ask({ ...adding.request, changes: 'leave' })}>{text('nodes.add.revoked.leave')}</Button>
                <Button onClick={() => ask({ ...adding.request, changes: 'bring' })}>{text('nodes.add.revoked.bring')}</Button>
              </>
            )}
          </div>
        </>
      )}
    </Modal>
  )
}

interface FieldsProps {
  readonly url: string
  readonly setUrl: (url: string) => void
  readonly code: string
  readonly setCode: (code: string) => void
  readonly error: unknown
  readonly send: (request: NodeRequest) => void
  readonly close: () => void
}
function Fields({ url, setUrl, code, setCode, error, send, close }: FieldsProps) {
  const text = useText()
  const wrong = code.trim() !== '' && readCode(code) === undefined
  const linked = url.includes('#pair=') || isComputerLink(url)
  const whole = url.trim() !== '' && !wrong && (linked || code.trim() !== '')
  return (
    <PlainForm busy={!whole} onSubmit={() => send({ url: url.trim(), code: linked ? undefined : code })}>
      <p>{text('nodes.add.how')}</p>
      <Field
        label={text('nodes.add.address')}
        {...exact}
        inputMode="url"
        value={url}
        onChange={({ target }) => setUrl(target.value)}
      />
      {!linked && (
        <Field
          label={text('nodes.add.code')}
          {...exact}
          value={code}
          onChange={({ target }) => setCode(target.value)}
          autoCapitalize="characters"
          aria-invalid={wrong}
        />
      )}
      {error !== undefined && <Refused error={error} url={url} />}
      <div className={dialog.actions}>
        <Button onClick={close}>{text('app.cancel')}</Button>
        <Button type="submit" kind="primary" disabled={!whole}>
          {text('nodes.add.start')}
        </Button>
      </div>
    </PlainForm>
  )
}

const exact = { 'data-exact': true, 'dir': 'ltr', 'autoCapitalize': 'off', 'spellCheck': false } as const

/** Messages for errors that refer to the remote node here. */
const words = {
  'unavailable': 'nodes.add.unavailable',
  'forbidden': 'nodes.add.refused',
  'already-there': 'nodes.add.already',
  'other-account': 'nodes.add.other-account',
  'bad-request': 'nodes.add.malformed',
} as const

function Refused({ error, url }: { error: unknown; url: string }) {
  const text = useText()
  const [, navigate] = useLocation()
  function join(): void {
    keepPendingNode({ url, code: '' })
    navigate('/join')
  }
  const code = isVivimError(error) ? error.code : 'internal'
  return (
    <>
      <ErrorNotice error={error} words={Object.hasOwn(words, code) && text(words[code as keyof typeof words])} />
      {code === 'other-account' && <Button onClick={join}>{text('nodes.join.offer')}</Button>}
    </>
  )
}
