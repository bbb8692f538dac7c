import { useText } from '../../../app/language/language.tsx'
import { Disclosure } from '../../../components/forms/disclosure.tsx'
import { Checkbox } from '../../../components/forms/fields.tsx'
import { distinctNames } from '../../../components/projects/names.ts'
import { useProjects } from '../../../queries/library/projects.ts'

/** A limit holds ids, or names as they were imported. */
export function useProjectNames(limit: readonly string[]): string[] {
  const names = new Map(distinctNames(useProjects().data ?? [], useText()))
  return limit.map((one) => names.get(one) ?? one)
}

/** The form's `projects`, to which a token is limited. */
export function TokenProjects() {
  const text = useText()
  const open = useProjects().data?.filter(({ rule }) => rule !== 'private') ?? []
  if (open.length === 0) return null
  return (
    <Disclosure title={text('tokens.projects')}>
      <div>
        {distinctNames(open, text).map(([id, name]) => (
          <Checkbox key={id} name="projects" value={id} label={name} />
        ))}
      </div>
    </Disclosure>
  )
}
