import { type PersonDetails, people } from '../../node-core/contract/api/social/people.ts'
import { useRead } from './api.ts'

/** The first 200 people whom the user follows, then the first 200 followers. */
export function useContacts(enabled = true): PersonDetails[] {
  const following = useRead(people['people.list'], { relation: 'following', limit: 200 }, { enabled }).data?.items ?? []
  const followers = useRead(people['people.list'], { relation: 'followers', limit: 200 }, { enabled }).data?.items ?? []
  return [...new Map([...following, ...followers].map((person) => [person.id, person])).values()]
}

/** Friends follow each other. */
export const isFriend = ({ following, follower }: PersonDetails): boolean => following === 'accepted' && follower === 'accepted'
