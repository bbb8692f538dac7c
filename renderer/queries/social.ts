/** The data layer for social screens. It is apart from `api.ts` so that the first screen loads no social schemas. */
import { people } from '../../node-core/contract/api/social/people.ts'
import { useRead } from './api.ts'

export * from './api.ts'

export const useProfile = () => useRead(people['profile.get'], {})
