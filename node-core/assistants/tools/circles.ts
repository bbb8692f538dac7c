/** Decides which circles an assistant may read. */
import type { Project } from '../../contract/api/library/projects.ts'
import type { Access } from '../../contract/api/tokens.ts'
import type { ApiCall } from '../host.ts'

export interface CircleAccess extends Access {
  /** Gives no replies to the user's shares outside `circles`. */
  circlesOnly?: boolean
}

/** As many as a search can take. */
const MAX_CIRCLES = 20

/** The circles that are switched on for assistants on their projects' pages. */
export const switchedCircles = (projects: readonly Project[]): string[] => [
  ...new Set(projects.flatMap(({ circle, assistantsSearchCircle }) => (assistantsSearchCircle && circle) || [])),
]

/** Access with a limit of any kind stays as it is. */
export async function withSwitchedCircles(call: ApiCall, access: Access): Promise<CircleAccess> {
  if (access.tags.length + access.projects.length > 0 || access.circles?.length) return access
  const circles = switchedCircles((await call('projects.list', {})).items).slice(0, MAX_CIRCLES)
  return circles.length > 0 ? { ...access, circles, circlesOnly: true } : access
}
