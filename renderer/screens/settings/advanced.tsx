import { Link } from 'wouter'
import { useHost } from '../../app/host-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { usePreference } from '../../app/preferences-context.tsx'
import { useSession } from '../../app/session/session-context.tsx'
import { Command } from '../../components/command.tsx'
import { CopyButton } from '../../components/copy-button.tsx'
import { Switch } from '../../components/forms/switch.tsx'
import { Fact, Facts, HelpText, Page, PageSection } from '../../components/parts.tsx'
import { useStatus } from '../../queries/status.ts'
import { Commands } from './commands.tsx'
import { QuickCapture } from './desktop/quick-capture.tsx'
import { HostingSection } from './hosting.tsx'
import keys from './keys/keys.module.css'
import { Part } from './part.tsx'
import { StatusSection } from './status.tsx'

const endpoints = [
  ['/api/v1/docs', 'settings.advanced.docs'],
  ['/api/v1/openapi.json', 'settings.advanced.openapi'],
  ['/metrics', 'settings.advanced.metrics'],
  ['/healthz', 'settings.advanced.health'],
] as const

/** Advanced and developer settings. */
export function AdvancedSection() {
  const text = useText()
  const { commandLine } = useHost()
  const { data: status } = useStatus()
  const [{ language }, change] = usePreference()
  const inBrowser = useSession() !== undefined
  const base = inBrowser ? '' : (status?.address ?? '')
  return (
    <Page title={text('settings.advanced')}>
      <StatusSection />
      <QuickCapture />
      <HostingSection />
      <Part title={text('settings.advanced.programs')} folded={language !== 'pseudo'}>
        <Link href="/settings/api">{text('tokens.title')}</Link>
        <Link href="/settings/presence">{text('realtime.settings')}</Link>
        <Link href="/settings/calls">{text('realtime.calls')}</Link>
        <Link href="/settings/hosting">{text('hosting.title')}</Link>
        <Link href="/settings/moderation">{text('social.moderation')}</Link>
        <Facts>
          {endpoints.map(([path, name]) => (
            <Fact key={path} name={text(name)}>
              <a href={base + path} target="_blank" rel="noopener noreferrer" dir="ltr">
                {path}
              </a>
            </Fact>
          ))}
        </Facts>

        <PageSection title={text('settings.advanced.node')}>
          <Facts>
            {status && (
              <Fact name={text('settings.advanced.instance')} more={text('settings.advanced.instance.more')}>
                <span className={keys.id}>
                  <code dir="ltr">{status.instance}</code>
                  <CopyButton content={status.instance} what={text('settings.advanced.instance.copy')} />
                </span>
              </Fact>
            )}
            <Fact name={text('settings.advanced.licence')}>{text('settings.advanced.licence.value')}</Fact>
          </Facts>
        </PageSection>
        {commandLine && (
          <PageSection title={text('settings.advanced.commands')}>
            <Commands />
            <Command line="vivim config get" hint={text('settings.advanced.config')} />
            <Command line="vivim backup --verify FILE" hint={text('settings.backup.check.words')} />
            <Command line="vivim account passphrase" hint={text('settings.keys.passphrase')} />
            <Command line="vivim account recover" hint={text('settings.keys.recover')} />
            <Command line="vivim doctor --rebuild" hint={text('settings.advanced.rebuild')} />
            <Command line="vivim account quota 20GB" hint={text('settings.advanced.quota')} />
            <HelpText>{text('settings.commands')}</HelpText>
          </PageSection>
        )}
        <PageSection title={text('settings.advanced.words')}>
          <Switch
            label={text('settings.advanced.pseudo')}
            more={text('settings.advanced.pseudo.more')}
            checked={language === 'pseudo'}
            change={(on) => change({ language: on ? 'pseudo' : 'system' })}
          />
        </PageSection>
      </Part>
    </Page>
  )
}
