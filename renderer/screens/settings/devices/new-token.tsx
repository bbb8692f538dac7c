import { useState } from 'react'
import { useIntl } from 'react-intl'
import type { z } from 'zod'
import { assistantReads } from '../../../../node-core/contract/api/fields.ts'
import { type ApiToken, tokenScopes, tokens } from '../../../../node-core/contract/api/tokens.ts'
import { useNow } from '../../../app/clock.tsx'
import { type Text, useText } from '../../../app/language/language.tsx'
import type { Call } from '../../../client.ts'
import { Button } from '../../../components/button.tsx'
import { CopyButton } from '../../../components/copy-button.tsx'
import { InputError } from '../../../components/errors.ts'
import { Checkbox, Field, Select } from '../../../components/forms/fields.tsx'
import { Form } from '../../../components/forms/form.tsx'
import { Notice } from '../../../components/notice.tsx'
import dialog from '../../../components/overlays/dialog.module.css'
import { Modal } from '../../../components/overlays/modal.tsx'
import { useNodeAddress } from '../../../queries/node-address.ts'
import { TokenCircles } from './token-circles.tsx'
import { TokenProjects } from './token-projects.tsx'

const DAY = 86_400_000

/** Refuses a name that is in use, because the lists of uploads and reads tell tokens apart by name. */
export async function createToken(call: Call, text: Text, input: z.input<(typeof tokens)['tokens.create']['input']>) {
  const { items } = await call(tokens['tokens.list'], {})
  if (items.some(({ name }) => name === input.name.trim())) throw new InputError(text('tokens.name.taken'))
  return await call(tokens['tokens.create'], input)
}

/** Creates an API token and shows its secret once. */
export function NewToken({ close }: { close: () => void }) {
  const text = useText()
  const intl = useIntl()
  const now = useNow(60_000)
  const [created, setCreated] = useState<ApiToken & { token: string }>()
  const address = useNodeAddress()
  return (
    <Modal title={text('tokens.new')} close={close}>
      {created ? (
        <>
          <TokenSecret secret={created.token} />
          {created.unknownTags && (
            <Notice kind="warning">
              <p>{text('tokens.tags.unknown', { names: intl.formatList(created.unknownTags) })}</p>
            </Notice>
          )}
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
            createToken(call, text, {
              name: field('name'),
              scopes: [
                ...tokenScopes.slice(0, Number(field('scopes'))),
                ...(data.has('messages') ? (['messages'] as const) : []),
              ],
              expires: expiryIn(field, now),
              reads: assistantReads.parse(field('reads')),
              tags: field('labels')
                .split(',')
                .flatMap((one) => one.trim() || []),
              projects: data.getAll('projects').map(String),
              circles: data.getAll('circles').map(String),
            })
          }
          answered={setCreated}
          cancel={close}
        >
          <TokenFields />
        </Form>
      )}
    </Modal>
  )
}

const select = (field: HTMLInputElement | null): void => field?.select()

export function TokenSecret({ secret }: { secret: string }) {
  const text = useText()
  return (
    <>
      <Field label={text('tokens.secret')} data-exact dir="ltr" readOnly ref={select} value={secret} />
      <CopyButton content={secret} wide />
    </>
  )
}

/** The time that a form's {@link TokenExpiry} gives. */
export const expiryIn = (field: (name: string) => string, now: number): number | null =>
  Number(field('days')) > 0 ? now + Number(field('days')) * DAY : null

/** `days` is preselected, and 0 means never. */
export function TokenExpiry({ days }: { days: number }) {
  const text = useText()
  const intl = useIntl()
  const inDays = (count: number) =>
    [String(count), intl.formatNumber(count, { style: 'unit', unit: 'day', unitDisplay: 'long' })] as const
  return (
    <Select
      label={text('tokens.expiry')}
      name="days"
      defaultValue={days}
      options={[...[7, 30, 90, 365].map(inDays), ['0', text('tokens.never')]]}
    />
  )
}

function TokenFields() {
  const text = useText()
  const intl = useIntl()
  const scopeNames = tokenScopes.map((scope) => text(`tokens.scope.${scope}`))
  return (
    <>
      <Field label={text('tokens.name')} name="name" required />
      <Select
        label={text('tokens.access')}
        name="scopes"
        more={text('tokens.access.text')}
        options={[1, 2, 3].map((count) => [String(count), intl.formatList(scopeNames.slice(0, count), { type: 'unit' })])}
      />
      <Checkbox label={text('tokens.messages')} name="messages" />
      <Select
        label={text('readers.choice')}
        name="reads"
        options={[
          ['all', text('readers.choice.all')],
          ['sessions', text('tokens.sessions')],
        ]}
      />
      <TokenExpiry days={90} />
      <Field label={text('tokens.tags')} name="labels" />
      <TokenProjects />
      <TokenCircles />
      <p>{text('tokens.limits')}</p>
    </>
  )
}
