/** Help between friends: a reachable computer passes on and holds messages for the others. */

import { type NetworkStatus, network } from '../../../node-core/contract/api/network.ts'
import { helpOffers } from '../../../node-core/contract/api/social/invites.ts'
import { useText } from '../../app/language/language.tsx'
import { useCapability } from '../../app/session/session-context.tsx'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { Switch } from '../../components/forms/switch.tsx'
import { Notice } from '../../components/notice.tsx'
import css from '../../components/social/social.module.css'
import { useItems } from '../../queries/social.ts'

/** Asks once about each friend's offer. Renders nothing if there is none. */
export function HelpOffers() {
  const text = useText()
  const { data: offers } = useItems(helpOffers['help-offers.list'], { enabled: useCapability('admin') })
  return offers?.map(({ id, person: { name } }) => (
    <Notice key={id}>
      <p>{text('friends.offer', { name })}</p>
      <div className={css.row}>
        {[true, false].map((accept) => (
          <ActionButton
            key={`${accept}`}
            kind={accept ? 'primary' : 'plain'}
            label={text(accept ? 'friends.offer.accept' : 'friends.offer.decline')}
            action={(call) => call(helpOffers['help-offers.answer'], { id, accept })}
          />
        ))}
      </div>
    </Notice>
  ))
}

export function HelpSwitch({ status: { helpFriends, reachability } }: { status: NetworkStatus }) {
  const text = useText()
  const isReachable = reachability === 'public'
  return (
    <Switch
      label={text('friends.help')}
      more={text(isReachable ? 'friends.help.more' : 'friends.help.unreachable')}
      checked={helpFriends}
      disabled={!isReachable && !helpFriends}
      save={(call, on) => call(network['network.configure'], { helpFriends: on })}
    />
  )
}
