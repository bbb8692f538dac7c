import { useIntl } from 'react-intl'
import { assistantReads } from '../../../../node-core/contract/api/fields.ts'
import { tokenScopes } from '../../../../node-core/contract/api/tokens.ts'
import { useNow } from '../../../app/clock.tsx'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { CopyButton } from '../../../components/copy-button.tsx'
import fields from '../../../components/forms/fields.module.css'
import { handleSubmit } from '../../../components/forms/handle-submit.ts'
import { ErrorNotice } from '../../../components/notice.tsx'
import dialog from '../../../components/overlays/dialog.module.css'
import { Modal } from '../../../components/overlays/modal.tsx'
import { useStatus } from '../../../queries/status.ts'
import { useCreateToken } from '../../../queries/tokens.ts'
import css from './new-token.module.css'
import { TokenCircles } from './token-circles.tsx'
import { TokenProjects } from './token-projects.tsx'

const DAY = 86_400_000

/** Creates an API token and shows its secret once. */
export function NewToken({ close }: { close: () => void }) {
  const text = useText()
  const now = useNow(60_000)
  const create = useCreateToken()
  const address = useStatus().data?.address
  const submit = (form: FormData): void => {
    const list = (field: string): string[] =>
      String(form.get(field))
        .split(',')
        .flatMap((one) => one.trim() || [])
    const days = Number(form.get('days'))
    create.mutate({
      name: String(form.get('name')),
      scopes: tokenScopes.slice(0, Number(form.get('scopes'))),
      expires: days > 0 ? now + days * DAY : null,
      reads: assistantReads.parse(form.get('reads')),
      tags: list('tags'),
      projects: form.getAll('projects').map(String),
      circles: form.getAll('circles').map(String),
    })
  }
  return (
    <Modal title={text('tokens.new')} close={close}>
      <form
        className={css.form}
        autoComplete="off"
        onSubmit={handleSubmit((event) => {
          if (!create.data) submit(new FormData(event.currentTarget))
        })}
      >
        {create.data ? (
          <>
            <label>
              {text('tokens.secret')}
              <input className={fields.field} data-exact dir="ltr" readOnly ref={select} value={create.data.token} />
            </label>
            <CopyButton content={create.data.token} wide />
            {address && (
              <p>
                {text('tokens.mcp')} <code dir="ltr">{address}/mcp</code>
              </p>
            )}
          </>
        ) : (
          <TokenFields />
        )}
        {create.error && <ErrorNotice error={create.error} />}
        <div className={dialog.actions}>
          <Button onClick={close}>{text(create.data ? 'app.done' : 'app.cancel')}</Button>
          {!create.data && (
            <Button kind="primary" type="submit" disabled={create.isPending}>
              {text('tokens.create')}
            </Button>
          )}
        </div>
      </form>
    </Modal>
  )
}

const select = (field: HTMLInputElement | null): void => field?.select()

function TokenFields() {
  const text = useText()
  const intl = useIntl()
  const scopeNames = tokenScopes.map((scope) => text(`tokens.scope.${scope}`))
  return (
    <>
      <label>
        {text('tokens.name')}
        <input className={fields.field} name="name" required maxLength={200} />
      </label>
      <label>
        {text('tokens.access')}
        <select className={fields.field} name="scopes">
          {[1, 2, 3].map((count) => (
            <option key={count} value={count}>
              {intl.formatList(scopeNames.slice(0, count), { type: 'unit' })}
            </option>
          ))}
        </select>
      </label>
      <label>
        {text('readers.choice')}
        <select className={fields.field} name="reads">
          <option value="all">{text('readers.choice.all')}</option>
          <option value="sessions">{text('tokens.sessions')}</option>
        </select>
      </label>
      <label>
        {text('tokens.expiry')}
        <select className={fields.field} name="days" defaultValue={90}>
          {[7, 30, 90, 365].map((days) => (
            <option key={days} value={days}>
              {intl.formatNumber(days, { style: 'unit', unit: 'day', unitDisplay: 'long' })}
            </option>
          ))}
          <option value={0}>{text('tokens.never')}</option>
        </select>
      </label>
      <label>
        {text('tokens.tags')}
        <input className={fields.field} name="tags" />
      </label>
      <TokenProjects />
      <TokenCircles />
      <p>{text('tokens.limits')}</p>
    </>
  )
}
