import { useEffect, useRef, useState } from 'react'
import type { ComputerChoices } from '../../../../node-core/contract/desktop/computer.ts'
import type { ShellOutput } from '../../../../node-core/contract/desktop/shell.ts'
import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { Loading } from '../../../components/loading.tsx'
import { HelpText, Page, PageSection } from '../../../components/parts.tsx'
import { ActionError, useAsyncAction } from '../../locked/use-async-action.tsx'
import { Choice } from '../choice.tsx'
import { CrashReports } from './crash-reports.tsx'

/** Desktop settings: start at login, close behaviour, tray and metered networks. */
export function ComputerSection() {
  const text = useText()
  const host = useHost()
  if (!host.offers('computer.get'))
    return (
      <Page title={text('computer.title')}>
        <p>{text('computer.browser')}</p>
      </Page>
    )
  return (
    <Page title={text('computer.title')} lead={text('computer.lead')}>
      <Choices />
      <CrashReports />
    </Page>
  )
}

function Choices() {
  const text = useText()
  const host = useHost()
  const [computer, setComputer] = useState<ShellOutput<'computer.get'>>()
  const [run, , error] = useAsyncAction()
  const asked = useRef(0)
  useEffect(() => run(async () => setComputer(await host.call('computer.get', undefined))), [host, run])
  if (!computer) return error === undefined ? <Loading /> : <ActionError error={error} />
  const { choices, facts } = computer
  const change = (next: Partial<ComputerChoices>) =>
    run(async () => {
      // Update optimistically. The latest response wins, and a failure reloads the real state.
      const turn = ++asked.current
      setComputer({ choices: { ...choices, ...next }, facts })
      const answer = await host.call('computer.set', next).catch(async (failed: unknown) => {
        if (turn === asked.current) setComputer(await host.call('computer.get', undefined))
        throw failed
      })
      if (turn === asked.current) setComputer(answer)
    })
  /** A yes/no radio group. */
  const either = (name: 'startAtLogin' | 'stayAwake' | 'trayTitles' | 'anyNetwork' | 'meteredHere') => (
    <Choice
      quiet
      name={text(`computer.${name}`)}
      value={choices[name] ? 'yes' : 'no'}
      change={(value) => change({ [name]: value === 'yes' })}
      options={(['yes', 'no'] as const).map((value) => ({ value, label: text(`computer.${name}.${value}`) }))}
    />
  )
  return (
    <>
      <ActionError error={error} />
      <PageSection title={text('computer.startAtLogin')}>{either('startAtLogin')}</PageSection>
      <PageSection title={text('computer.stayAwake')}>
        {either('stayAwake')}
        <HelpText>{text('phone.available.stayAwake.more')}</HelpText>
      </PageSection>
      <PageSection title={text('computer.whenClosed')}>
        <Choice
          quiet
          name={text('computer.whenClosed')}
          value={choices.whenClosed}
          change={(whenClosed) => change({ whenClosed })}
          options={(['auto', 'stay', 'quit'] as const).map((value) => ({ value, label: text(`computer.whenClosed.${value}`) }))}
        />
        {!facts.tray && <HelpText>{text('computer.no-tray')}</HelpText>}
      </PageSection>
      <PageSection title={text('computer.trayTitles')}>{either('trayTitles')}</PageSection>
      <PageSection title={text('computer.anyNetwork')}>
        {either('anyNetwork')}
        <HelpText>{text('computer.anyNetwork.more')}</HelpText>
      </PageSection>
      {!facts.knowsMetered && !choices.anyNetwork && (
        <PageSection title={text('computer.meteredHere')}>
          {either('meteredHere')}
          <HelpText>{text('computer.meteredHere.more')}</HelpText>
        </PageSection>
      )}
      {!facts.sandbox && (
        <PageSection title={text('computer.sandbox')}>
          <p>{text('computer.sandbox.more')}</p>
        </PageSection>
      )}
    </>
  )
}
