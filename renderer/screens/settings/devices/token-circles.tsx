import { circles } from '../../../../node-core/contract/api/social/circles.ts'
import { useText } from '../../../app/language/language.tsx'
import { Checkbox } from '../../../components/forms/fields.tsx'
import css from '../../../components/social/social.module.css'
import { useRead } from '../../../queries/api.ts'

const useCircles = (enabled = true) => useRead(circles['circles.list'], { limit: 200 }, { enabled }).data?.items ?? []

/** A circle that the user has left gives no access, and so has no name here. */
export const useCircleNames = (ids: readonly string[] = []): string[] =>
  useCircles(ids.length > 0).flatMap(({ id, name }) => (ids.includes(id) ? name : []))

/** The form's `circles`, whose posts a token's assistant may read. */
export function TokenCircles() {
  const text = useText()
  const joined = useCircles().filter(({ state }) => state === 'active')
  if (joined.length === 0) return null
  return (
    <fieldset className={css.group}>
      <legend>{text('updates.token')}</legend>
      {joined.map(({ id, name }) => (
        <Checkbox key={id} name="circles" value={id} label={name} />
      ))}
    </fieldset>
  )
}
