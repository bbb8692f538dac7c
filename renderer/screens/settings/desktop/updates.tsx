import { useEffect, useState } from 'react'
import { useIntl } from 'react-intl'
import { type UpdatesState, updateChannels } from '../../../../node-core/contract/desktop/updates.ts'
import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { lazyComponent } from '../../../app/lazy-component.tsx'
import { ActionButton } from '../../../components/forms/action-button.tsx'
import { Choice } from '../../../components/forms/choice.tsx'
import { Notice } from '../../../components/notice.tsx'
import { Actions, HelpText, PageSection } from '../../../components/parts.tsx'
import { Progress } from '../../../components/progress.tsx'
import css from './updates.module.css'

// Load the Markdown renderer only when there are release notes.
const notes = lazyComponent(async () => ({
  default: (await import('../../../components/content/markdown/markdown.tsx')).Markdown,
}))

/** Update settings and status. Desktop only. */
export function UpdatesPart() {
  const text = useText()
  const host = useHost()
  const [state, setState] = useState<UpdatesState>()
  const offered = host.offers('updates.state')
  useEffect(() => {
    if (!offered) return
    let reported = false
    const end = host.on((event) => {
      if (event.type !== 'updates') return
      reported = true
      setState(event.state)
    })
    // An event received in the meantime is newer than this response.
    // biome-ignore lint/plugin: a read that the shell's events keep current.
    void host.call('updates.state', undefined).then(
      (answer) => reported || setState(answer),
      () => undefined,
    )
    return end
  }, [host, offered])
  if (!state) return null
  return (
    <PageSection title={text('settings.updates')}>
      <HelpText>{text(`settings.updates.by.${state.by}`, { version: state.version })}</HelpText>
      {(state.by === 'app' || state.by === 'download') && (
        <>
          <Choice
            label={text('settings.updates.choice')}
            value={state.on ? 'on' : 'off'}
            save={(_, value) => host.call('updates.choose', { on: value === 'on' }).then(setState)}
            options={[
              {
                value: 'on',
                label: text('settings.updates.choice.on'),
                more: text(state.by === 'app' ? 'settings.updates.choice.on.more' : 'settings.updates.choice.on.site'),
              },
              { value: 'off', label: text('settings.updates.choice.off') },
            ]}
          />
          {state.by === 'app' && (
            <Choice
              label={text('settings.updates.channel')}
              value={state.channel}
              save={(_, channel) => host.call('updates.choose', { channel }).then(setState)}
              options={updateChannels.map((value) => ({
                value,
                label: text(`settings.updates.channel.${value}`),
                more: text(`settings.updates.channel.${value}.more`),
              }))}
            />
          )}
          <UpdateStatus state={state} />
          {state.notes && state.phase.is === 'idle' && <ReleaseNotes markdown={state.notes} />}
        </>
      )}
    </PageSection>
  )
}

function ReleaseNotes({ markdown }: { markdown: string }) {
  const text = useText()
  return (
    <section className={css.new} aria-label={text('settings.updates.new')}>
      <h3>{text('settings.updates.new')}</h3>
      <notes.Part text={markdown} id="update" under={3} />
    </section>
  )
}

/** Update status and the available action. */
function UpdateStatus({ state: { phase, looked } }: { state: UpdatesState }) {
  const text = useText()
  const intl = useIntl()
  const host = useHost()
  if (phase.is === 'ready')
    return (
      <Notice>
        <p role="status">{text('settings.updates.ready', { version: phase.version })}</p>
        {phase.notes && <ReleaseNotes markdown={phase.notes} />}
        <Actions>
          <ActionButton
            kind="primary"
            label={text('settings.updates.restart')}
            action={() => host.call('updates.restart', undefined)}
            reload={false}
          />
        </Actions>
      </Notice>
    )
  if (phase.is === 'announced')
    return (
      <Notice>
        <p role="status">{text('settings.updates.announced', { version: phase.version })}</p>
        <a href={`${phase.site}/`} target="_blank" rel="noreferrer">
          {text('settings.updates.download')}
        </a>
      </Notice>
    )
  if (phase.is === 'loading') {
    const label = text('settings.updates.loading', { version: phase.version })
    return (
      <>
        <p role="status">{label}</p>
        <Progress label={label} part={phase.share} />
      </>
    )
  }
  return (
    <>
      {phase.is === 'failed' ? (
        <Notice kind={phase.why === 'unreachable' ? 'warning' : 'danger'}>
          <p>{text(`settings.updates.failed.${phase.why}`)}</p>
        </Notice>
      ) : (
        <p role="status">
          {phase.is === 'looking'
            ? text('settings.updates.looking')
            : looked === null
              ? text('settings.updates.never')
              : text('settings.updates.none', { when: intl.formatDate(looked, { dateStyle: 'medium', timeStyle: 'short' }) })}
        </p>
      )}
      <Actions>
        <ActionButton
          label={text('settings.updates.look')}
          disabled={phase.is === 'looking'}
          action={() => host.call('updates.look', undefined)}
          reload={false}
        />
      </Actions>
    </>
  )
}
