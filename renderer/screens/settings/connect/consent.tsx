import { useState } from 'react'
import type { ConnectorRequest } from '../../../../node-core/contract/api/connectors.ts'
import { connectors } from '../../../../node-core/contract/api/connectors.ts'
import type { AssistantReads } from '../../../../node-core/contract/api/fields.ts'
import { useText } from '../../../app/language/language.tsx'
import { ReadsChoice } from '../../../components/assistants/reads-choice.tsx'
import { Button } from '../../../components/button.tsx'
import { Switch } from '../../../components/forms/switch.tsx'
import { ErrorNotice, Notice } from '../../../components/notice.tsx'
import dialog from '../../../components/overlays/dialog.module.css'
import { Modal } from '../../../components/overlays/modal.tsx'
import { useWrite } from '../../../queries/write.ts'
import css from './connect.module.css'

/** Asks whether an app gets access, and to what. */
export function Consent(props: { number: string; request: ConnectorRequest; approved(): void; close(): void }) {
  const { number, request, close } = props
  const text = useText()
  const [reads, setReads] = useState<AssistantReads>('sessions')
  const [save, setSave] = useState(false)
  // The approval ends the ten minutes, which can remove this dialog before the answer arrives.
  const answer = useWrite(connectors['connectors.answer'], {
    answered: (_, { approve }) => (approve ? props.approved() : close()),
  })
  const isBusy = answer.isPending
  return (
    <Modal title={text('connect.ask')} close={close}>
      <dl className={css.request}>
        <dt>{text('connect.ask.host')}</dt>
        <dd>
          <bdi>{request.local ? text('connect.ask.local', { host: request.host }) : request.host}</bdi>
        </dd>
        <dt>{text('connect.ask.name')}</dt>
        <dd>
          <bdi>{request.name}</bdi>
        </dd>
      </dl>
      <p>{text('connect.ask.own')}</p>
      <ReadsChoice value={reads} change={setReads} />
      <Switch label={text('connect.save')} more={text('connect.save.more')} checked={save} change={setSave} />
      <div role="status" className={css.outcome}>
        {save && reads === 'sessions' && (
          <Notice>
            <p>{text('connect.save.closed')}</p>
          </Notice>
        )}
      </div>
      <ErrorNotice error={answer.error} />
      <div className={dialog.actions}>
        <Button disabled={isBusy} onClick={() => answer.run({ number, approve: false })}>
          {text('connect.refuse')}
        </Button>
        <Button kind="primary" disabled={isBusy} onClick={() => answer.run({ number, approve: true, reads, save })}>
          {text('connect.allow')}
        </Button>
      </div>
    </Modal>
  )
}
