import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { Choice } from '../../../components/forms/choice.tsx'
import { Switch } from '../../../components/forms/switch.tsx'
import { More, Rare } from '../../../components/more.tsx'
import { HelpText, PageSection } from '../../../components/parts.tsx'
import { Pending } from '../../../components/social/controls.tsx'
import { useHostRead } from '../../../queries/host.ts'
import { Part } from '../part.tsx'
import { CrashReports } from './crash-reports.tsx'

/** Desktop settings: start at login, close behaviour, tray and metered networks. */
export function ComputerSection() {
  const text = useText()
  const host = useHost()
  const isDesktop = host.offers('computer.get')
  return (
    <Part id="computer" title={text('computer.title')} applies={isDesktop}>
      {isDesktop ? (
        <>
          <Choices />
          <CrashReports />
        </>
      ) : (
        <p>{text('computer.browser')}</p>
      )}
    </Part>
  )
}

function Choices() {
  const text = useText()
  const host = useHost()
  const { data: computer, error, refetch } = useHostRead('computer.get')
  if (!computer) return <Pending error={error} />
  const { choices, facts } = computer
  const option = (name: 'startAtLogin' | 'stayAwake' | 'trayTitles' | 'anyNetwork' | 'meteredHere', more?: string) => (
    <Switch
      label={text(`computer.${name}`)}
      more={more}
      checked={choices[name]}
      save={(_, on) => host.call('computer.set', { [name]: on }).finally(refetch)}
    />
  )
  return (
    <>
      <More>
        {option('startAtLogin')}
        <Rare shown={choices.stayAwake}>{option('stayAwake', text('phone.available.stayAwake.more'))}</Rare>
        <Rare shown={!choices.trayTitles}>{option('trayTitles')}</Rare>
        <Rare shown={choices.anyNetwork}>{option('anyNetwork', text('computer.anyNetwork.more'))}</Rare>
        {!facts.knowsMetered && !choices.anyNetwork && (
          <Rare shown={choices.meteredHere}>{option('meteredHere', text('computer.meteredHere.more'))}</Rare>
        )}
        <Rare shown={choices.whenClosed !== 'auto'}>
          <Choice
            label={text('computer.whenClosed')}
            value={choices.whenClosed}
            save={(_, whenClosed) => host.call('computer.set', { whenClosed }).finally(refetch)}
            options={(['auto', 'stay', 'quit'] as const).map((value) => ({ value, label: text(`computer.whenClosed.${value}`) }))}
          />
          {!facts.tray && <HelpText>{text('computer.no-tray')}</HelpText>}
        </Rare>
      </More>
      {!facts.sandbox && (
        <PageSection title={text('computer.sandbox')}>
          <p>{text('computer.sandbox.more')}</p>
        </PageSection>
      )}
    </>
  )
}
