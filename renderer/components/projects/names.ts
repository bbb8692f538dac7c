/** How projects are named on screen. */
import type { Project } from '../../../node-core/contract/api/library/projects.ts'
import type { Text } from '../../app/language/language.tsx'
import { sourceName } from '../format/source-name.ts'

export function projectName({ name, services: [service] }: Project, text: Text): string {
  return name ?? (service ? text('projects.unnamed.of', { service: sourceName(service.source, text) }) : text('projects.unnamed'))
}

/** The parts of a project's remote or folder, the last one first. */
function placeOf({ repositories, folders, services }: Project): string[] {
  const place = repositories[0]?.remote ?? repositories[0]?.folder ?? folders[0] ?? services[0]?.id.slice(0, 12)
  return place?.split(/[\\/]/).filter(Boolean).reverse() ?? []
}

/** The nearest part of `own` that no other place has. If there is none, its shortest distinct end. */
function difference(name: string, own: readonly string[], others: readonly (readonly string[])[]): string {
  const part = own.find((one) => one !== name && !others.some((other) => other.includes(one)))
  if (part) return part
  const shared = others.map((other) => own.findIndex((one, at) => one !== other[at]))
  const end = shared.includes(-1) ? own.length : Math.max(...shared) + 1
  return own
    .slice(own[0] === name ? 1 : 0, Math.max(end, 2))
    .reverse()
    .join('/')
}

/** Each project's id and name. Where a name repeats, what tells its remote or folder from the others follows it. */
export function distinctNames(projects: readonly Project[], text: Text): [id: string, name: string][] {
  const named = projects.map((project) => ({ id: project.id, name: projectName(project, text), place: placeOf(project) }))
  const byName = Map.groupBy(named, ({ name }) => name)
  return named.map(({ id, name, place }) => {
    const others = byName.get(name)?.flatMap((other) => (other.id === id ? [] : [other.place])) ?? []
    const hint = others.length > 0 && difference(name, place, others)
    return [id, hint ? `${name} (${hint})` : name]
  })
}
