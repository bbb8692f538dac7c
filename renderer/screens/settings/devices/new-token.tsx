import { useState } from 'react'
import { useIntl } from 'react-intl'
import { assistantReads } from '../../../../node-core/contract/api/fields.ts'
import { tokenScopes, tokens } from '../../../../node-core/contract/api/tokens.ts'
import { useNow } from '../../../app/clock.tsx'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { CopyButton } from '../../../components/copy-button.tsx'
import { Field, Select } from '../../../components/forms/fields.tsx'
import { Form } from '../../../components/forms/form.tsx'
import dialog from '../../../components/overlays/dialog.module.css'
import { Modal } from '../../../components/overlays/modal.tsx'
import { useStatus } from '../../../queries/status.ts'
import { TokenCircles } from './token-circles.tsx'
import { TokenProjects } from './token-projects.tsx'

const DAY = 86_400_000

/** Creates an API token and shows its secret once. */
export function NewToken({ close }: { close: () => void }) {
  const text = useText()
  const now = useNow(60_000)
  const [secret, setSecret] = useState<string>()
  const address = useStatus().data?.address
  return (
    <Modal title={text('tokens.new')} close={close}>
      {secret ? (
        <>
          <Field label={text('tokens.secret')} data-exact dir="ltr" readOnly ref={select} value={secret} />
          <CopyButton content={secret} wide />
          {address && (
            <p>
              {text('tokens.mcp')} <code dir="ltr">{address}/mcp</code>
            </p>
          )}
          <div className={dialog.actions}>
            <Button onClick={close}>{text('app.done')}</Button>
          </div>
        </>
      ) : (
        <Form
          submit={text('tokens.create')}
          method={tokens['tokens.create']}
          action={(call, field, data) =>
            call(tokens['tokens.create'], {
              name: field('name'),
              scopes: tokenScopes.slice(0, Number(field('scopes'))),
              expires: Number(field('days')) > 0 ? now + Number(field('days')) * DAY : null,
              reads: assistantReads.parse(field('reads')),
              tags: field('labels')
                .split(',')
                .flatMap((one) => one.trim() || []),
              projects: data.getAll('projects').map(String),
              circles: data.getAll('circles').map(String),
            })
          }
          answered={({ token }) => setSecret(token)}
          cancel={close}
        >
          <TokenFields />
        </Form>
      )}
    </Modal>
  )
}

const select = (field: HTMLInputElement | null): void => field?.select()

function TokenFields() {
  const text = useText()
  const intl = useIntl()
  const scopeNames = tokenScopes.map((scope) => text(`tokens.scope.${scope}`))
  const inDays = (days: number) =>
    [String(days), intl.formatNumber(days, { style: 'unit', unit: 'day', unitDisplay: 'long' })] as const
  return (
    <>
      <Field label={text('tokens.name')} name="name" required />
      <Select
        label={text('tokens.access')}
        name="scopes"
        options={[1, 2, 3].map((count) => [String(count), intl.formatList(scopeNames.slice(0, count), { type: 'unit' })])}
      />
      <Select
        label={text('readers.choice')}
        name="reads"
        options={[
          ['all', text('readers.choice.all')],
          ['sessions', text('tokens.sessions')],
        ]}
      />
      <Select
        label={text('tokens.expiry')}
        name="days"
        defaultValue={90}
        options={[...[7, 30, 90, 365].map(inDays), ['0', text('tokens.never')]]}
      />
      <Field label={text('tokens.tags')} name="labels" />
      <TokenProjects />
      <TokenCircles />
      <p>{text('tokens.limits')}</p>
    </>
  )
}
