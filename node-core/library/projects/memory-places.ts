/** Ties a memory file or a note to its project, so that the project's rule reaches it on every computer. */
import type { RecordBatch } from '../../base/records/index.ts'
import type { Found } from './git-files.ts'
import { type Groups, projectIdFor } from './group.ts'
import type { Group } from './group-types.ts'
import { foundRepositories, projectSettings } from './records.ts'

/** Records the repository of a memory's folder before the memory is stored. Returns false if nothing is known of the folder. */
export async function recordRepository(
  batch: RecordBatch,
  id: string,
  folder: string,
  found: Found | undefined,
): Promise<boolean> {
  const known = await batch.get(foundRepositories, folder)
  if (!found || found.isGone) return known !== undefined
  const { repository } = found
  if (!known) batch.put(foundRepositories, folder, repository.folder ? repository : { ...repository, wasPlain: true })
  // The folder now holds another repository.
  else if (known.remote && repository.remote && ![repository.remote, repository.alias].includes(known.remote))
    batch.put(foundRepositories, id, repository)
  return true
}

/** A project with a record keeps its id when its folder gains a remote, and exists on a computer that lacks its conversations. */
export async function keepProject(batch: RecordBatch, { id, name }: Group): Promise<void> {
  if (!(await batch.get(projectSettings, id))) batch.put(projectSettings, id, { rule: 'usual', ...(name && { foundName: name }) })
}

/** Whether a memory would stay private if the user lifted its own Private. */
export function isOfPrivateProject(groups: Groups, local: number): boolean {
  const { account, memories } = groups.input
  const { source = '', serviceProjects = [] } = memories?.get(local) ?? {}
  const { projectId, privateBy } = groups.of(local)
  const ids = [projectId ?? '', ...serviceProjects.map((id) => projectIdFor(account, ['service', source, id]))]
  return ids.some((id) => groups.find(id)?.rule === 'private') || (projectId !== null && privateBy !== undefined)
}
