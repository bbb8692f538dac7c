import { useText } from '../../app/language/language.tsx'
import { usePlaceText } from '../../app/language/place-text.ts'
import { Fact, Facts, PageSection } from '../../components/parts.tsx'
import { useAccount } from '../../queries/account.ts'
import { useIsHostedUser } from '../../queries/hosting.ts'
import { useStatus } from '../../queries/status.ts'
import { useKeychainName } from '../settings/keys/keychain-name.ts'

/** Explains each key's purpose, location and the effect of losing it. */
export function KeysHelp() {
  const text = usePlaceText()
  // The other keys are the operator's concern.
  const keys = useIsHostedUser() ? (['browser'] as const) : (['data', 'device', 'browser'] as const)
  const { data: account } = useAccount()
  const keychain = useKeychainName(useStatus().data?.keychain ?? '')
  return (
    <>
      <Key
        name={text('settings.keys.words')}
        purpose={text('settings.keys.words.for')}
        place={text(account?.phraseConfirmed ? 'settings.keys.words.paper' : 'settings.keys.words.here', { keychain })}
        lost={text('settings.keys.words.lost')}
        stolen={text('settings.keys.words.stolen')}
      />
      {keys.map((key) => (
        <Key
          key={key}
          name={text(`settings.keys.${key}`)}
          purpose={text(`settings.keys.${key}.for`)}
          place={text(`settings.keys.${key}.place`, { keychain })}
          lost={text(`settings.keys.${key}.lost`)}
        />
      ))}
      <p>{text('settings.keys.account.text')}</p>
    </>
  )
}

function Key(props: { name: string; purpose: string; place: string; lost: string; stolen?: string }) {
  const text = useText()
  return (
    <PageSection title={props.name}>
      <p>{props.purpose}</p>
      <Facts>
        <Fact name={text('settings.keys.where')}>{props.place}</Fact>
        <Fact name={text('settings.keys.if-lost')}>{props.lost}</Fact>
        {props.stolen && <Fact name={text('settings.keys.if-stolen')}>{props.stolen}</Fact>}
      </Facts>
    </PageSection>
  )
}
