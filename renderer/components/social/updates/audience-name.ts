import { type IntlShape, useIntl } from 'react-intl'
import type { Share } from '../../../../node-core/contract/api/social/shares.ts'
import { type Text, useText } from '../../../app/language/language.tsx'

/** A share's circles and people, and whether it is public or has a link, as one list. */
export function audienceName({ policy, circles, people, noRecipients }: Share, text: Text, intl: IntlShape): string {
  const open = (['public', 'link'] as const).flatMap((kind) => (policy[kind] ? text(`social.audience.${kind}`) : []))
  const named = [...circles, ...people.filter(({ id }) => !policy.except.includes(id))]
  const list = intl.formatList([...open, ...named.map(({ name }) => name)])
  return list || text(noRecipients === 'invited' ? 'friends.share.someone' : 'places.state.nobody')
}

export const useAudienceName = (share: Share): string => audienceName(share, useText(), useIntl())
