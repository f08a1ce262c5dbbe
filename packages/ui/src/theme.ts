/** The light, dark or automatic theme setting. The playground also reads its storage key before the first paint. */

const KEY = "yarrow-playground-theme";

export function startTheme(choice: HTMLElement): void {
  const current = stored();
  apply(current);
  for (const input of choice.querySelectorAll("input")) {
    input.checked = input.value === current;
    input.addEventListener("change", () => choose(input.value));
  }
}

function apply(theme: string): void {
  const { dataset } = document.documentElement;
  if (theme === "auto") delete dataset["theme"];
  else dataset["theme"] = theme;
}

function choose(theme: string): void {
  apply(theme);
  try {
    localStorage.setItem(KEY, theme);
  } catch {
    // Without storage, the choice lasts only until the page is closed.
  }
}

function stored(): string {
  try {
    const chosen = localStorage.getItem(KEY);
    return chosen === "light" || chosen === "dark" ? chosen : "auto";
  } catch {
    return "auto";
  }
}
