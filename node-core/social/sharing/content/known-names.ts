/** The names that redaction looks for without any context: the user's own, and those of the people whom they follow. */
import type { Did } from '../../../contract/ids.ts'
import type { KnownNames } from '../../../library/redaction/index.ts'
import { mapInSteps } from '../../../util/in-steps.ts'
import { storedProfile } from '../../people/index.ts'
import { nameAnswersOf } from '../store/hidden-words.ts'
import type { ContentServices } from './services.ts'

const MAX_CONTACTS = 1000
const CONTACTS_PER_STEP = 64

/** Of an email address, only a local part such as `anna.weber` is taken for a name. */
const nameIn = (value: string): string[] =>
  value.includes('@') ? (/^\p{L}{2,}[._]\p{L}{2,}(?=[\d+@])/u.exec(value)?.slice(0, 1) ?? []) : [value]

export async function knownNames(
  deps: Pick<ContentServices, 'context' | 'identityOf' | 'people'>,
  account: Did,
): Promise<KnownNames> {
  const { people, identityOf } = deps
  const [profile, { login, names }, following, answers] = await Promise.all([
    storedProfile(deps.context.records(account)),
    identityOf(account),
    people.following(account),
    nameAnswersOf(deps, account),
  ])
  const confirmed = answers.flatMap(({ name, isOwn }) => (isOwn ? name : []))
  const ids = following.slice(0, MAX_CONTACTS)
  const contacts = await mapInSteps(ids, CONTACTS_PER_STEP, async (some) => some.map(await people.persons(account, some)))
  return {
    login,
    answers,
    own: [...(profile ? [profile.name] : []), ...names, ...confirmed, ...(profile ? [profile.handle] : [])].flatMap(nameIn),
    // Someone whose profile has not arrived is named after their id.
    contacts: contacts.map(({ name }) => name).filter((name) => !/[:@/]/.test(name)),
  }
}
