import type { Person } from '../../../node-core/contract/social/person.ts'

/** A list of names in the page's language. */
export const namesOf = (people: readonly Person[]): string =>
  new Intl.ListFormat(document.documentElement.lang || undefined).format(people.map(({ name }) => name))
