<!-- Draws a Mermaid diagram in the current theme. Only pages with a diagram load the library. -->
<script lang="ts">
import library from "@mermaid-js/tiny/dist/mermaid.tiny.js?url";

declare const mermaid: {
  initialize(options: object): void;
  render(id: string, source: string): Promise<{ svg: string }>;
};

let loaded: Promise<unknown> | undefined;
let drawings = 0;

async function draw(source: string, isDark: boolean): Promise<string> {
  await (loaded ??= new Promise((onload, onerror) => {
    document.head.append(Object.assign(document.createElement("script"), { src: library, onload, onerror }));
  }));
  mermaid.initialize({ startOnLoad: false, theme: isDark ? "dark" : "neutral" });
  return (await mermaid.render(`diagram-${drawings++}`, source)).svg;
}
</script>

<script setup lang="ts">
import { useData } from "vitepress";
import { ref, watchPostEffect } from "vue";

const { source } = defineProps<{ source: string }>();
const { isDark } = useData();
const svg = ref("");

watchPostEffect(async () => {
  svg.value = await draw(decodeURIComponent(source), isDark.value);
});
</script>

<template>
  <div class="diagram" v-html="svg" />
</template>
