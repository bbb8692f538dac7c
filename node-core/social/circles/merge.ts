/**
 * Merges the versions of a circle that two of its owner's computers wrote. Members only compare version numbers, as
 * `mergeCircles` does, so where the stricter change has the lower number it is repeated with a higher one. Pure.
 */
import { both, type Conflict, highest, lastWriter, pickField, type TrackingRule } from '../../base/records/index.ts'
import { circleVisibility, outranks } from '../../contract/social/policy.ts'
import { findMember, type Member, mergeCircles, type StoredCircle } from './rules.ts'

type Settings = Omit<StoredCircle['settings'], 'version'>

const stricterSetting: { [Name in keyof Settings]: (older: Settings[Name], newer: Settings[Name]) => Settings[Name] } = {
  name: lastWriter,
  description: lastWriter,
  visibility: highest((visibility) => -circleVisibility.options.indexOf(visibility)),
  history: both,
  anonymous: both,
  rotateDays: Math.min,
}
const settingNames = Object.keys(stricterSetting) as (keyof Settings)[]
/** The end of a DID tells members apart, and keeps the history of a large circle small. */
const roleField = ({ id }: Member): string => id.slice(-12)

function mergeSettings(
  older: Settings,
  newer: Settings,
  latest: StoredCircle['settings'],
  { changedBy }: Conflict,
): StoredCircle['settings'] {
  // Stryker disable next-line StringLiteral: if the changes to one field are unknown, so are those to any other.
  if (changedBy('name') === 'unknown') return latest
  const pick = <Name extends keyof Settings>(name: Name): Settings[Name] =>
    pickField(changedBy(name), older[name], newer[name], stricterSetting[name])
  if (settingNames.every((name) => pick(name) === latest[name])) return latest
  return { ...latest, ...Object.fromEntries(settingNames.map((name) => [name, pick(name)])), version: latest.version + 1 }
}

/** `latest` is the register with the higher version. */
function mergeMember(older: Member, newer: Member, latest: Member, { changedBy }: Conflict): Member {
  if (latest.state === 'removed') return latest
  const removal = [older, newer].find(({ state }) => state === 'removed')
  // An invitation that follows a removal starts in a later epoch. One of release 0.2.0 does not say when it started.
  const isDated = latest.state === 'active' || latest.began !== undefined
  if (removal) return isDated && latest.since <= removal.since ? { ...removal, version: latest.version + 1 } : latest
  const changed = changedBy(roleField(latest))
  if (changed === 'unknown' || older.since !== newer.since) return latest
  const role = pickField(changed, older.role, newer.role, (a, b) => (outranks(a, b) ? b : a))
  return role === latest.role ? latest : { ...latest, role, version: latest.version + 1 }
}

export const circleRule: TrackingRule<StoredCircle> = {
  fields: ({ settings: { version: _version, ...settings }, members }) => ({
    ...settings,
    ...Object.fromEntries(members.filter(({ role }) => role !== 'member').map((one) => [roleField(one), one.role])),
  }),
  combine(older, newer, conflict) {
    const latest = mergeCircles(older, newer)
    if (latest.owner !== conflict.account) return latest
    const settings = mergeSettings(older.settings, newer.settings, latest.settings, conflict)
    const members = latest.members.map((one) => {
      const [a, b] = [findMember(older, one.id), findMember(newer, one.id)]
      return a && b ? mergeMember(a, b, one, conflict) : one
    })
    const corrected = members.filter((one, index) => one !== latest.members[index])
    if (corrected.length === 0 && settings === latest.settings && !older.unannounced && !newer.unannounced) return latest
    const removed = corrected.flatMap(({ id, state }) => (state === 'removed' ? id : []))
    const unannounced = [...new Set([...(older.unannounced ?? []), ...(newer.unannounced ?? []), ...removed])]
    return { ...latest, settings, members, unannounced }
  },
}
