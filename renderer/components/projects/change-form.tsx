/** A form for a change of projects. It shows what the change would do to Private, shares and tokens before it is made. */

import type { ReactNode } from 'react'
import { useIntl } from 'react-intl'
import type { z } from 'zod'
import { type ProjectChange, projects } from '../../../node-core/contract/api/library/projects.ts'
import { useText } from '../../app/language/language.tsx'
import type { Call } from '../../client.ts'
import { useSnapshot } from '../../queries/api.ts'
import { ActionButton } from '../forms/action-button.tsx'
import { Form } from '../forms/form.tsx'
import { ErrorNotice, Notice } from '../notice.tsx'
import { revokeShares, useOpenLinksWarning } from '../social/sharing/revoking.ts'
import css from '../social/social.module.css'

type ChangeName = `projects.${'update' | 'merge' | 'move' | 'set-private'}`

interface ChangeFormProps<Name extends ChangeName> {
  method: Name
  /** Undefined while a choice is missing. */
  input: z.input<(typeof projects)[Name]['input']> | undefined
  /** Fields that have no effects to show, so typing in them asks for no new preview. */
  more?: Partial<z.input<(typeof projects)[Name]['input']>>
  submit: string
  /** Runs after the change, as part of its write. */
  also?: ((call: Call) => Promise<unknown>) | undefined
  done(effects: ProjectChange): void
  close(): void
  children: ReactNode
}

export function ChangeForm<Name extends ChangeName>({
  method: name,
  input,
  more,
  also,
  submit,
  done,
  close,
  children,
}: ChangeFormProps<Name>) {
  const text = useText()
  const method = projects[name as ChangeName]
  const given = input as z.input<typeof method.input>
  const preview = useSnapshot(name, method, { ...given, preview: true }, { enabled: input !== undefined })
  const lift = preview.data?.liftsPrivate === true
  const regroups =
    (name === 'projects.move' || name === 'projects.merge') && preview.data && preview.data.project?.rule !== 'private'
  return (
    <Form
      keep
      method={method}
      submit={lift ? text('projects.lift') : submit}
      kind={lift ? 'danger' : 'primary'}
      disabled={!preview.data}
      cancel={close}
      action={async (call) => {
        const effects = await call(method, { ...given, ...more, lift })
        await also?.(call)
        return effects
      }}
      done={done}
      failed={() => preview.refetch()}
    >
      {children}
      <div className={css.stack} aria-live="polite">
        {preview.data && <Effects change={preview.data} revoked={preview.refetch} />}
        {regroups && !!preview.data?.project?.repositories.length && <Notice>{text('projects.effect.sessions')}</Notice>}
        {regroups && <p className={css.soft}>{text('projects.effect.assistants')}</p>}
      </div>
      <ErrorNotice error={preview.error} />
    </Form>
  )
}

function Effects({ change, revoked }: { change: ProjectChange; revoked(): Promise<unknown> }) {
  const text = useText()
  const intl = useIntl()
  const warnOfLinks = useOpenLinksWarning()
  return (
    <>
      {change.liftsPrivate && <Notice kind="warning">{text('projects.effect.lifted', { count: change.lifted })}</Notice>}
      {change.widened.length > 0 && (
        <Notice kind="warning">
          {text('projects.effect.widened', { names: intl.formatList(change.widened.map(({ name }) => name)) })}
        </Notice>
      )}
      {change.madePrivate > 0 && <p className={css.soft}>{text('projects.private.limits')}</p>}
      {change.shares.length > 0 && (
        <Notice kind="warning">
          <p>{text('projects.effect.shares')}</p>
          <ul>
            {change.shares.map(({ id, title }) => (
              <li key={id} dir="auto">
                {title ?? text('library.untitled')}
              </li>
            ))}
          </ul>
          <div>
            <ActionButton
              label={text('redaction.revoke')}
              action={(call) =>
                revokeShares(
                  call,
                  change.shares.map(({ id }) => id),
                ).finally(revoked)
              }
              confirm={warnOfLinks}
            />
          </div>
        </Notice>
      )}
    </>
  )
}
